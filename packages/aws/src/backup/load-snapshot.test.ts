// @module-tag programs
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { dataPath } from '../guest/protocol.js';
import {
  discardStagedSnapshot,
  loadSnapshot,
  type ScriptTarget,
  type SnapshotLoad,
  stageSnapshot,
} from './load-snapshot.js';

let folder: string;
const read = (path: string): string => readFileSync(join(folder, path), 'utf8');
const write = (path: string, text: string): void => writeFileSync(join(folder, path), text, { mode: 0o755 });
const fake = (program: string, text: string): void => write(program, `#!/bin/sh\n${text}\n`);
const entries = (): readonly string[] => readdirSync(join(folder, 'data'));

/** Sets the free KiB of a volume of 1,000 KiB, before the copy and once it has begun. */
const setFree = (before: number, during = before): void =>
  fake(
    'df',
    `echo; [ -d ${folder}/data/restore.staged ] && echo d 1000 0 ${String(during)} || echo d 1000 0 ${String(before)}`,
  );

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'load-snapshot-'));
  for (const name of ['data', 'source']) mkdirSync(join(folder, name, 'kv'), { recursive: true });
  write('data/kv/db', 'live');
  write('source/kv/db', 'backup');
  for (const program of ['sudo', 'flock', 'unshare']) fake(program, 'shift; exec "$@"');
  for (const program of ['mount', 'mountpoint', 'seq', 'sync']) fake(program, 'true');
  fake('systemctl', 'false');
  setFree(900);
});
afterEach(() => rmSync(folder, { recursive: true }));

function exec(command: string, { input }: { readonly input: Uint8Array }): Promise<object> {
  const text = command
    .replaceAll(dataPath, `${folder}/data`)
    .replaceAll('/run/moult-source', `${folder}/source`);
  const env = { PATH: `${folder}:${process.env['PATH'] ?? ''}` };
  const { status: code, stdout, stderr } = spawnSync('sh', ['-c', text], { input, env, encoding: 'utf8' });
  return Promise.resolve({ ended: { kind: 'exited', code }, stdout, stderr });
}

const target: ScriptTarget = { node: 'kv-1', deadlineMs: 1, open: () => Promise.resolve({ exec } as never) };
const common = { service: 'kv', restore: 'restore-1', ageMs: 0, cluster: {} as never };
const ofVolume: SnapshotLoad = {
  ...common,
  data: 'vol-1',
  loader: {
    kind: 'offline',
    directory: 'kv',
    selectData: ({ source }) => `${source}/kv`,
    script: ({ volume }) => `mv -T ${volume}/kv.restored ${volume}/kv`,
  },
};
const ofFile: SnapshotLoad = {
  ...common,
  data: () =>
    Readable.from(
      read('source/kv/db')
        .split('')
        .map((letter) => Buffer.from(letter)),
    ),
  loader: {
    kind: 'offline',
    directory: 'kv',
    script: ({ source, volume }) => `mkdir ${volume}/kv; mv ${source} ${volume}/kv/db`,
  },
};

describe.each([
  ['a volume snapshot', ofVolume, 'cp'],
  ["a service's snapshot", ofFile, 'cat'],
])('%s', (_, load, copier) => {
  const stage = () => stageSnapshot(target, load, 6);
  const expectOnly = (text: string): void => expect([entries(), read('data/kv/db')]).toEqual([['kv'], text]);

  test('is copied once beside the live data, and that copy is loaded once', async () => {
    expect(await stage()).toEqual({ kind: 'staged' });
    write('source/kv/db', 'again');
    expect(await stage()).toEqual({ kind: 'staged' });
    expect(read('data/kv/db')).toBe('live');
    await loadSnapshot(target, load);
    expectOnly('backup');
    await loadSnapshot(target, load);
    expectOnly('again');
  });

  test('is copied after the stop if the volume would have too little room', async () => {
    setFree(200);
    expect(await stage()).toEqual({ kind: 'skipped', because: 'there is no room' });
    expectOnly('live');
    await loadSnapshot(target, load);
    expectOnly('backup');
  });

  test('is removed if the live data grows during the copy', async () => {
    setFree(900, 99);
    fake('cp', 'exec sleep 3');
    expect(await stage()).toEqual({ kind: 'skipped', because: 'there is no room' });
    expectOnly('live');
  });

  test('is removed if the copy fails, or is discarded', async () => {
    await stage();
    await discardStagedSnapshot(target);
    expectOnly('live');
    fake(copier, 'false');
    expect(await stage()).toEqual({ kind: 'skipped', because: 'the copy failed' });
    expectOnly('live');
  });

  test('is not copied to the root volume', async () => {
    fake('mountpoint', 'false');
    expect(await stage()).toEqual({ kind: 'skipped', because: 'the data volume is not mounted' });
  });

  test('is not loaded from an unflushed copy', async () => {
    fake('sync', 'false');
    await expect(stage()).rejects.toThrow('kv-1');
    fake('sync', 'true');
    write('source/kv/db', 'whole');
    await loadSnapshot(target, load);
    expectOnly('whole');
  });

  test('is not loaded from the copy of another restore', async () => {
    await stage();
    write('source/kv/db', 'other');
    await loadSnapshot(target, { ...load, restore: 'restore-2' });
    expectOnly('other');
  });
});
