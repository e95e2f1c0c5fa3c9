// @module-tag programs
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { startProxy } from '../testing/proxy.js';
import { findEgressAddress, refuseJump } from './egress-address.js';

// Stub `fetch`, so that even a failing test cannot reach the network.
beforeEach(() => answering(() => Promise.reject(new Error('nobody is to be asked'))));
afterEach(() => vi.unstubAllGlobals());

/** Makes direct requests return this response. */
const answering = (answer: () => Promise<Response>): void => void vi.stubGlobal('fetch', answer);

// Safety rule: a lookup through the proxy would return the proxy's address. SSH would then be opened to the company's shared proxy, and
// closed to the operator.
test('the address is looked up without the proxy, because SSH does not use it', async () => {
  await using proxy = await startProxy((_request, response) => void response.end('198.51.100.1'));
  const { url } = proxy;
  answering(() => Promise.resolve(new Response('203.0.113.7\n')));
  expect(await findEgressAddress({ HTTPS_PROXY: url, https_proxy: url, ALL_PROXY: url })).toBe('203.0.113.7');
  expect(proxy.seen).toEqual([]);
});

test('without an address the reason is given', async () => {
  answering(() => Promise.reject(new TypeError('fetch failed')));
  await expect(findEgressAddress({})).rejects.toThrow(/does not answer without a proxy, .*fetch failed/);
  answering(() => Promise.resolve(new Response('<html>')));
  await expect(findEgressAddress({})).rejects.toThrow('no IP address');
});

test('only a user whose SSH goes through a bastion is asked for its address', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'ssh-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const configured = (settings: string): void =>
    writeFileSync(join(folder, 'ssh'), `#!/bin/sh\necho "${settings}"\n`, { mode: 0o755 });
  configured('proxyjump bastion');
  await expect(refuseJump({ PATH: folder }, { user: 'admin' })).rejects.toThrow('ProxyJump bastion');
  configured('user admin');
  await refuseJump({ PATH: folder }, { user: 'admin' });
  await refuseJump({ PATH: '/nowhere' }, { user: 'admin' });
});
