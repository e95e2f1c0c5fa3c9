import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { runProgram } from './program.js';

async function run(...args: readonly string[]): Promise<{ code: number; out: string; err: string }> {
  let [out, err] = ['', ''];
  const code = await runProgram(args, {
    out: { write: (text) => void (out += text), live: false },
    err: { write: (text) => void (err += text), live: false },
    stop: new AbortController().signal,
    now: () => 0,
  });
  return { code, out, err };
}

describe('bad input gives one sentence and code 1:', () => {
  let folder: string;
  const file = (name: string): string => join(folder, name);
  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'etcd-probe-cli-'));
    await writeFile(file('two-lines'), 'a\nb\n');
    await writeFile(file('pem'), '-----BEGIN CERTIFICATE-----\n');
  });
  afterAll(() => rm(folder, { recursive: true, force: true }));

  it.each<[string, readonly string[], string]>([
    [
      'a second address',
      ['check', '--address', 'a', '--address', 'http://a:2379'],
      '--address http://a:2379 is given twice',
    ],
    [
      'a certificate alone',
      ['check', '--cert-file', 'c'],
      '--cert-file and --key-file go together: one of them is missing',
    ],
    [
      'a user alone',
      ['check', '--user', 'root'],
      '--user and --password-file go together: one of them is missing',
    ],
  ])('%s', async (_, args, sentence) => {
    expect(await run(...args)).toEqual({ code: 1, out: '', err: `etcd-probe: ${sentence}\n` });
  });

  it('a file that is not there, is not PEM, or holds more than a password', async () => {
    expect((await run('check', '--ca-file', file('none'))).err).toMatch(
      /^etcd-probe: --ca-file \S+none: ENOENT[^\n]*\n$/,
    );
    expect((await run('check', '--ca-file', file('two-lines'))).err).toMatch(/: is not PEM\n$/);
    const password = await run('check', '--user', 'root', '--password-file', file('two-lines'));
    expect(password.err).toMatch(/: --password-file \S+two-lines: .*one password.*\n$/);
  });

  it('a file that holds the other half: a certificate as key, a public key as certificate', async () => {
    await writeFile(file('public'), '-----BEGIN PUBLIC KEY-----\n');
    const given = (cert: string, key: string): ReturnType<typeof run> =>
      run('check', '--cert-file', file(cert), '--key-file', file(key));
    expect((await given('pem', 'pem')).err).toMatch(/--key-file \S+pem: holds no private key\n$/);
    expect((await given('pem', 'public')).err).toMatch(/--key-file \S+public: holds no private key\n$/);
    expect((await given('public', 'pem')).err).toMatch(/--cert-file \S+public: holds no certificate\n$/);
  });

  it('certificates for a plain HTTP address', async () => {
    const { err } = await run('check', '--address', 'a', '--ca-file', file('pem'));
    expect(err).toBe('etcd-probe: --address a is plain http, and certificates are given: write https://\n');
  });
});

it('a member that denies access is not reported as unreachable, and --user is suggested', async () => {
  const server = createServer((_, response) => {
    response.writeHead(400).end('{"code":3,"message":"etcdserver: user name is empty"}');
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const { code, err } = await run('check', '--address', `127.0.0.1:${String(port)}`);
  server.close();
  expect(code).toBe(1);
  expect(err).toMatch(/^Unknown: .* answers, but refuses requests: /);
  expect(err).toContain('etcdserver: user name is empty');
  expect(err).toMatch(/\nnext: .*--password-file/);
});

it('help exits with code 0', async () => {
  const { code, out } = await run('check', '--help');
  expect(code).toBe(0);
  expect(out).toContain('--ca-file <path>');
});
