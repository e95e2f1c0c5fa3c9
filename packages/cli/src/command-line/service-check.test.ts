// @module-tag programs
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { captureOutput } from '../testing/capture-output.js';
import { commandResultSchema } from './command-events.js';
import { moultProgram } from './moult-program.js';

const description = `
server: { process: ledgerd, openFile: books.db, port: 7000 }
ask: { status: { get: /status } }
version: status.version
members: ['status.peers[*]']
healthy: [status.ok]
unproved: [marker, member, same]
`;

let folder: string;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'moult-check-'));
  await writeFile(join(folder, 'ledger.moult.yaml'), description);
});
afterEach(() => rm(folder, { recursive: true }));

async function check(...words: readonly string[]) {
  const args = ['service', 'check', join(folder, 'ledger.moult.yaml'), '--json', ...words];
  const { stdout } = await captureOutput(() => moultProgram(args, {}));
  return commandResultSchema.parse(JSON.parse(stdout));
}

test('a description outside the working folder is checked by its path', async () => {
  expect(await check()).toMatchObject({ exitCode: 0, data: { service: 'ledger' } });
});

test.each([
  ['10.0.0.1: { status: { version: 1.2.3, ok: true, peers: [10.0.0.1] } }', 0],
  ['10.0.0.1: { status: { version: 1.2.3, ok: false, peers: [10.0.0.1] } }', 4],
  ['status: { ok: true }', 1],
  ['{', 1],
])('with the recorded answers %s, the exit code is %d', async (answers, exitCode) => {
  const path = join(folder, 'answers.yaml');
  await writeFile(path, answers);
  expect(await check('--answers', path)).toMatchObject({ exitCode });
});

test('a script with a syntax error is refused by its key', async () => {
  await writeFile(
    join(folder, 'ledger.moult.yaml'),
    `${description}programs: { cli: { script: if then exec x } }`,
  );
  expect(await check()).toMatchObject({
    exitCode: 1,
    message: expect.stringContaining('ledger.moult.yaml: programs.cli.script: line 1: ') as unknown,
  });
});

test('an environment is not combined with instances', async () => {
  expect(await check('dev', '--tag', 'Role=orders')).toMatchObject({
    exitCode: 1,
    reasons: ['invalid-input'],
  });
});
