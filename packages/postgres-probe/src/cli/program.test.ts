import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { runProgram } from './program.js';

async function run(...args: readonly string[]): Promise<{ code: number; out: string; err: string }> {
  let [out, err] = ['', ''];
  const around = {
    out: { write: (text: string) => void (out += text), live: false },
    err: { write: (text: string) => void (err += text), live: false },
    stop: new AbortController().signal,
    now: () => 0,
  };
  const code = await runProgram(args, around, {});
  return { code, out, err };
}

describe('bad input gives one sentence and code 1:', () => {
  let folder: string;
  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'postgres-probe-cli-'));
    await writeFile(join(folder, 'two-lines'), 'a\nb\n');
  });
  afterAll(() => rm(folder, { recursive: true, force: true }));

  it.each<[string, readonly string[], string]>([
    [
      'PostgreSQL’s port as the address',
      ['--address', '10.0.0.1:5432'],
      "--address 10.0.0.1:5432 has the port of PostgreSQL: give Patroni's port (default: 8008) here, and PostgreSQL's in --postgres-port",
    ],
    ['no port', ['--postgres-port', '70000'], '--postgres-port "70000" is not a port'],
    [
      'a certificate alone',
      ['--cert-file', 'c'],
      '--cert-file and --key-file go together: one of them is missing',
    ],
  ])('%s', async (_, args, sentence) => {
    expect(await run('check', ...args)).toEqual({ code: 1, out: '', err: `postgres-probe: ${sentence}\n` });
  });

  it('a file that holds more than a password', async () => {
    const { err } = await run('check', '--password-file', join(folder, 'two-lines'));
    expect(err).toMatch(/: --password-file \S+two-lines: .*one password.*\n$/);
  });
});

it('help succeeds, names Patroni’s port, and offers no password option', async () => {
  const { code, out } = await run('check', '--help');
  expect(code).toBe(0);
  expect(out).toContain('http://127.0.0.1:8008');
  expect(out).not.toMatch(/--password </);
});
