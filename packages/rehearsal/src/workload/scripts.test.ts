// @module-tag programs
import { mkdtemp, rm, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { processClock } from '@moult/operator/internal/traffic';
import type { WorkloadScripts } from '@moult/service';
import { execa } from 'execa';
import { expect, onTestFinished, test } from 'vitest';
import { listKeys } from '../cluster/list-keys.js';
import { createScriptLoad } from '../load/script-load.js';
import { ScriptWriter } from './script-writer.js';
import { ScriptRunner, type Shell } from './scripts.js';

const password = `s3cret'"$x`;
const never = new AbortController().signal;

/** Installs scripts in a temporary home directory. A local shell takes the place of SSH. */
async function install(scripts: Partial<WorkloadScripts>) {
  const home = await mkdtemp(join(tmpdir(), 'moult-workload-'));
  onTestFinished(() => rm(home, { recursive: true }));
  const commands: string[] = [];
  const shell: Shell = {
    stream: async (command = '', { input = '', onOutput, signal }) => {
      commands.push(command);
      const child = execa('sh', ['-c', command], {
        cwd: home,
        reject: false,
        buffer: false,
        cancelSignal: signal,
      });
      Readable.from(input).pipe(child.stdin);
      child.stdout.on('data', (bytes: Buffer) => void onOutput?.(bytes, 'stdout'));
      child.stderr.on('data', (bytes: Buffer) => void onOutput?.(bytes, 'stderr'));
      const { exitCode = 255 } = await child;
      signal.throwIfAborted();
      return { kind: 'exited', code: exitCode };
    },
    [Symbol.asyncDispose]: () => Promise.resolve(),
  };
  const runner = new ScriptRunner(
    {
      scripts: { write: 'true', list: 'true', listFrom: 'cluster', port: 7000, ...scripts },
      credentials: { 'ca.pem': 'the CA', user: 'app', password },
      addresses: new Map([
        ['kv-1', '10.0.0.1'],
        ['kv-2', '10.0.0.2'],
      ]),
      prefix: 'p-',
    },
    () => Promise.resolve(shell),
  );
  await runner.install();
  return { runner, home, commands };
}

test('a script gets the addresses and the login, which is in no command and in no readable file', async () => {
  const write = `printenv MOULT_ADDRESSES MOULT_MEMBERS MOULT_KEY_PREFIX MOULT_USER MOULT_PASSWORD
cd / && cat "$MOULT_CA_FILE" "$MOULT_PASSWORD_FILE"`;
  const { runner, home, commands } = await install({ write });
  const lines: string[] = [];
  await runner.run('write', { onLine: (line) => lines.push(line) > 0, signal: never });
  expect(lines).toEqual([
    '10.0.0.1:7000,10.0.0.2:7000',
    '10.0.0.1 10.0.0.2',
    'p-',
    'app',
    password,
    `the CA${password}`,
  ]);
  expect(commands.join()).not.toContain('s3cret');
  expect((await stat(join(home, 'moult-workload/.moult/password'))).mode & 0o077).toBe(0);
});

test('a shell loop writes keys that a program in another language lists', async () => {
  const { runner } = await install({
    write: 'while read -r key; do echo "$key" >>store; echo "ok $key"; done',
    list: `#!${process.execPath}\nconsole.log('Connected'); console.log(require('node:fs').readFileSync('store', 'utf8'));`,
  });
  const parts = {
    runner,
    clock: processClock,
    prefix: 'p-',
    longestMs: 60_000,
    onAcknowledged: () => undefined,
  };
  const writer = new ScriptWriter(parts);
  await writer.awaitFirstWrite();
  const { operations } = await writer.stop();
  const held = new Map(operations.map(({ key }) => [key, { value: 'stored' }]));
  expect(held.has('p-0000000')).toBe(true);
  expect(await listKeys(runner, new Map(), never)).toEqual({
    kind: 'read',
    members: new Map([['the cluster', held]]),
  });
});

test("each member's own copy is listed, however long the output is", async () => {
  const { runner } = await install({ list: 'seq -f "p-$MOULT_ADDRESS-%g" 50000', listFrom: 'member' });
  const listed = await listKeys(runner, new Map(), never);
  if (listed.kind !== 'read') throw new Error(listed.because);
  expect([...listed.members].map(([node, keys]) => [node, keys.size, [...keys.keys()][0]])).toEqual([
    ['kv-1', 50_000, 'p-10.0.0.1-1'],
    ['kv-2', 50_000, 'p-10.0.0.2-1'],
  ]);
});

test('a list that fails is no evidence, and is quoted without the password and the stack trace', async () => {
  const list = 'echo p-1; echo "denied: $MOULT_PASSWORD" >&2; seq -f "  at line %g" 9 >&2; exit 3';
  const { runner } = await install({ list });
  expect(await listKeys(runner, new Map(), never)).toMatchObject({
    kind: 'unreadable',
    because: 'workload.list exited with code 3; last output: denied: [secret]',
  });
});

test.each([
  ['keys', 'exec seq -f p-%.0f 3000000', '600,000 keys'],
  ['other lines', 'yes | head -n 1300000', '1,200,000 lines'],
  ['bytes', 'exec head -c 40000000 /dev/zero', '32 MiB'],
])('a list with too many %s is ended, and is no evidence', async (_, list, limit) => {
  const { runner } = await install({ list });
  const listed = await listKeys(runner, new Map(), never);
  expect(listed.kind === 'unreadable' ? listed.because : listed.kind).toContain(
    `workload.list printed more than ${limit}`,
  );
});

test('a batch of the heavy load counts once its script has acknowledged it, and a script that exits starts again', async () => {
  const load = `while read -r batch; do
    case $batch in
      1) echo "no quorum for $MOULT_PASSWORD" >&2; exit 3 ;;
      3) echo 'ok 33' ;;
      *) echo "ok $batch" ;;
    esac
  done`;
  const { runner } = await install({ load });
  const [write] = await createScriptLoad(runner).open({} as never);
  await write?.(0, never);
  await expect(write?.(1, never)).rejects.toThrow('exited with code 3; last output: no quorum for [secret]');
  await write?.(2, never);
  await expect(write?.(3, AbortSignal.timeout(200))).rejects.toThrow('did not acknowledge a batch in time');
  await expect(write?.(1, never)).rejects.toThrow('exited');
});
