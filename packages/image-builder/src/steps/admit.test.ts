// @module-tag programs
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Subnet } from '@aws-sdk/client-ec2';
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import type { BuildSettings } from '../build/settings.js';
import { ec2Error, fakeEc2 } from '../testing/fake-ec2.js';
import { onlyByProxy } from '../testing/proxy.js';
import { admit, resolveAllowedCidr } from './admit.js';

// Block direct network access, so that even a broken implementation cannot reach the internet.
beforeEach(() => void vi.stubGlobal('fetch', () => Promise.reject(new Error('it was asked directly'))));
afterEach(() => vi.unstubAllGlobals());

const settings = (ec2: BuildSettings['ec2'], admitted?: string): BuildSettings =>
  ({ ec2, admit: admitted }) as BuildSettings;

/** Returns the ingress rule that is requested for an instance with this address. */
async function told(towards: string, admitted?: string): Promise<unknown> {
  const { ec2, calls } = fakeEc2(() => ({}));
  await admit(settings(ec2, admitted), 'sg-1', towards);
  expect(calls.map(({ action }) => action)).toEqual(['AuthorizeSecurityGroupIngress']);
  return calls[0]?.input;
}

const only = (CidrIp: unknown) => ({
  GroupId: 'sg-1',
  IpPermissions: [{ IpProtocol: 'tcp', FromPort: 22, ToPort: 22, IpRanges: [{ CidrIp }] }],
});

// Safety rule: a build's instances accept connections only from the builder, on one port.
test('only the given address is allowed', async () => {
  expect(await told('203.0.113.5', '203.0.113.7/32')).toEqual(only('203.0.113.7/32'));
});

test.each(['0.0.0.0/0', '203.0.113.0/24', '203.0.113.7', '::/0'])(
  'allowing %s is refused, and no rule is added',
  async (cidr) => {
    const { ec2, calls } = fakeEc2(() => ({}));
    const admitting = admit(settings(ec2, cidr), 'sg-1', '10.0.0.1');
    await expect(admitting).rejects.toThrow(`--admit ${cidr}: a build admits one address only`);
    expect(calls).toEqual([]);
  },
);

test('a duplicate rule for the second instance is ignored, but other errors are not', async () => {
  const answering = (name: string) => fakeEc2(() => Promise.reject(ec2Error(name))).ec2;
  const admitted = '203.0.113.7/32';
  const again = admit(settings(answering('InvalidPermission.Duplicate'), admitted), 'sg-1', '10.0.0.1');
  expect(await again).toBe(admitted);
  const gone = admit(settings(answering('InvalidGroup.NotFound'), admitted), 'sg-1', '10.0.0.1');
  await expect(gone).rejects.toThrow('InvalidGroup.NotFound');
});

/** One subnet that assigns public addresses and one that does not. */
const [open, inner]: readonly Subnet[] = [
  { CidrBlock: '172.31.0.0/20', MapPublicIpOnLaunch: true },
  { CidrBlock: '10.7.0.0/24', MapPublicIpOnLaunch: false },
];

/** Resolves the allowed address before launch, on a host whose `ssh -G` prints the given output. */
async function admitted(
  subnet: Subnet = {},
  ssh = 'user admin',
  admit?: string,
): Promise<string | undefined> {
  const folder = mkdtempSync(join(tmpdir(), 'ssh-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'ssh'), `#!/bin/sh\necho "${ssh}"\n`, { mode: 0o755 });
  const { ec2 } = fakeEc2(() => ({}));
  // Pass only these variables, because any other proxy setting of the host would bypass the test's proxy.
  const environment = { PATH: folder, HTTPS_PROXY: process.env['HTTPS_PROXY'] };
  return resolveAllowedCidr({ ec2, admit, environment }, subnet, 'admin');
}

test('behind a proxy the public address is looked up directly, and --admit is required if that fails', async () => {
  await using proxy = await onlyByProxy('198.51.100.1');
  await expect(admitted(open)).rejects.toThrow(/SSH uses no proxy.*Set it with --admit/);
  vi.stubGlobal('fetch', () => Promise.resolve(new Response('203.0.113.7\n')));
  expect(await admitted(open)).toBe('203.0.113.7/32');
  expect(proxy.seen).toEqual([]);
});

test('a bastion requires --admit and an invalid value is refused, before any resource is created', async () => {
  for (const subnet of [open, inner])
    await expect(admitted(subnet, 'proxyjump bastion')).rejects.toThrow(/uses ProxyJump bastion.*--admit/);
  expect(await admitted(open, 'proxyjump bastion', '203.0.113.9/32')).toBe('203.0.113.9/32');
  await expect(admitted(open, '', '0.0.0.0/0')).rejects.toThrow('one address only');
  expect(await admitted(inner)).toBeUndefined();
});
