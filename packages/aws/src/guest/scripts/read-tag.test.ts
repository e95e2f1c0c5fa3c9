// @module-tag programs
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { describe, expect, onTestFinished, test } from 'vitest';
import { mountScript } from './mount.js';
import { startServiceScript } from './start-service.js';

type Reply = (response: ServerResponse) => unknown;

/** Runs a script with the real curl against a metadata service on loopback, which gives `reply` for one tag. */
async function run(script: string, args: readonly string[], tag: string, reply: Reply): Promise<string> {
  const server = createServer(({ url }, response) =>
    url?.endsWith(tag) === true ? reply(response) : response.end('vol-1'),
  );
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const folder = mkdtempSync(join(tmpdir(), 'read-tag-'));
  onTestFinished(() => {
    server.close();
    rmSync(folder, { recursive: true });
  });
  const programs = {
    jq: 'echo "$4 $7"',
    mountpoint: script === mountScript ? 'exit 1' : 'exit 0',
    ip: 'echo " 10.0.0.5/24"',
    findmnt: ':',
    resize2fs: ':',
    systemctl: `case $1 in start) : >${folder}/started ;; show) [ -e ${folder}/started ] && echo active || echo inactive ;; esac`,
  };
  for (const [name, text] of Object.entries(programs))
    writeFileSync(join(folder, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
  const local = script.replace('169.254.169.254', `127.0.0.1:${(server.address() as AddressInfo).port}`);
  const env = { PATH: `${folder}:${process.env['PATH'] ?? ''}` };
  return (await promisify(execFile)('sh', ['-c', local, 'script', ...args], { env })).stdout.trim();
}

const failures: readonly (readonly [string, Reply])[] = [
  ['an error', (response) => response.writeHead(503).end()],
  ['a closed connection', (response) => response.destroy()],
  ['a truncated reply', (response) => response.writeHead(200, { 'content-length': 5 }).socket?.end()],
];

const mountArgs = ['vol-1', 'kv-1', 'never', 'kv'];

describe.each([
  ['mount', mountScript, mountArgs, 'again vol-1 has not appeared on the machine yet'],
  ['start', startServiceScript, ['kv', 'join', '10.0.0.5'], 'done'],
])('the %s script', (_, script, args, afterTags) => {
  const answerFor = (reply: Reply) => run(script, args, 'moult:initialise', reply);

  test('continues once the tag that allows formatting is absent', async () => {
    expect(await answerFor((response) => response.writeHead(404).end('Not Found'))).toBe(afterTags);
  });

  test('waits while that tag is set', async () => {
    expect(await answerFor((response) => response.end('vol-1'))).toMatch(/^again .* has not left/);
  });

  test.each(failures)('does not take %s for an absent tag', async (_failure, reply) => {
    expect(await answerFor(reply)).toBe(
      'again the metadata service does not answer for the tag moult:initialise',
    );
  });
});

test.each(failures)('a mount is retried, not refused, after %s for the volume’s tag', async (_, reply) => {
  expect(await run(mountScript, mountArgs, 'moult:volume', reply)).toMatch(/^again /);
});
