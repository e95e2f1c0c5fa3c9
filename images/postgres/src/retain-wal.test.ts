// @module-tag programs
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';

const program = join(import.meta.dirname, '../cluster/recovery/retain-wal');
const settings = { wal_keep_size: 256, max_wal_size: 10_000, max_slot_wal_keep_size: 25_000 };

/** A primary from which pg-3 does not stream. Sizes are in MB. */
const usual = {
  size: 100_000,
  free: 80_000,
  wal: 1_000,
  is_primary: true,
  has_archive: false,
  position: 'F/0',
  settings,
  streaming: ['pg-2'],
  receiving: ['pg-2'],
  current_file: '000000020000000F00000000',
  oldest_segment: '0000000E00000010',
  slots: {},
  pinned: 0,
};

const withSize = (size: string | null, record?: object | null) => ({
  postgresql: { parameters: { wal_keep_size: size } },
  ...(record !== undefined && { moult_wal_retention: record }),
});
const raisedTo = (raised: number) => withSize(`${String(raised)}MB`, { before: '256MB', least: 256, raised });

/** Runs one round of the program with fake clients. Returns its patch for Patroni, the statements that change something, and its report. */
function runRound(facts: object, config: object = withSize('256MB'), absentSeconds = 60, needed = {}) {
  const cwd = mkdtempSync(join(tmpdir(), 'moult-retention-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const members = ['pg-1', 'pg-2', 'pg-3'].map((name) => ({ name }));
  const files = {
    psql: `#!/bin/sh\nfor last; do :; done; case $last in *advance* | checkpoint) echo "$last" >>advanced ;; *) echo '${JSON.stringify({ ...usual, ...facts })}' ;; esac`,
    etcdctl: `#!/bin/sh\necho '${JSON.stringify({ members })}'`,
    curl: `#!/bin/sh\nfor word; do case $word in {*) echo "$word" >patch ;; esac; done; echo '${JSON.stringify(config)}'`,
    patch: 'null',
    advanced: '',
    'absent.json': JSON.stringify({ needed }),
    'patroni.json': JSON.stringify({
      name: 'pg-1',
      etcd3: { cacert: '', cert: '', key: '' },
      restapi: { cafile: '', connect_address: '127.0.0.1', authentication: { username: 'a', password: 'b' } },
      postgresql: { data_dir: '.', parameters: { unix_socket_directories: '.' } },
    }),
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, name), text, { mode: 0o755 });
  const code = `import runpy, time
own = runpy.run_path('${program}')
own['retain_wal'](own['Member']('patroni.json'), time.monotonic() - ${String(absentSeconds)})`;
  const env = { PATH: `${cwd}:${process.env['PATH'] ?? ''}` };
  expect(spawnSync('python3', ['-c', code], { cwd, env, encoding: 'utf8' }).stderr).toBe('');
  const read = (name: string): string => readFileSync(join(cwd, name), 'utf8');
  const parse = (name: string): unknown => JSON.parse(read(name));
  return { patch: parse('patch'), advanced: read('advanced'), report: parse('absent.json') };
}

test('the primary retains more WAL for an absent member than a slot would, while its volume stays roomy', () => {
  expect(runRound({}).patch).toEqual(raisedTo(61_000));
  expect(runRound({ free: 50_000 }, raisedTo(61_000)).patch).toEqual(raisedTo(31_000));
});

test('a fuller volume still retains as much as a slot would', () => {
  expect(runRound({ free: 40_000 }).patch).toEqual(raisedTo(25_000));
});

test('a volume at 85 % retains only what fits beside the WAL of a checkpoint', () => {
  expect(runRound({ free: 15_000 }).patch).toEqual(raisedTo(6_000));
  expect(runRound({ free: 5_000 }).patch).toBeNull();
});

test.each([
  ['all members stream', { streaming: ['pg-2', 'pg-3'] }],
  ['there is an archive', { has_archive: true }],
  ['this member is a standby', { is_primary: false }],
  ['the setting is higher already', { settings: { ...settings, wal_keep_size: 70_000 } }],
])('nothing is raised if %s', (_, facts) => {
  expect(runRound(facts).patch).toBeNull();
});

test('nothing is raised for a restart, or while Patroni is paused', () => {
  expect([runRound({}, withSize('256MB'), 10).patch, runRound({}, { pause: true }).patch]).toEqual([
    null,
    null,
  ]);
});

test('any member lowers the setting when its own volume fills, and none raises it again', () => {
  expect(runRound({ is_primary: false, free: 9_000, wal: 5_000 }, raisedTo(25_000)).patch).toEqual(
    raisedTo(4_000),
  );
  expect(runRound({}, raisedTo(4_000)).patch).toBeNull();
});

test("the setting returns with the member, but an operator's new value stays", () => {
  const facts = { streaming: ['pg-2', 'pg-3'] };
  expect(runRound(facts, raisedTo(4_000)).patch).toEqual(withSize('256MB', null));
  expect(runRound(facts, { ...raisedTo(4_000), ...withSize('1GB') }).patch).toEqual({
    moult_wal_retention: null,
  });
});

test("only a member's slot is advanced, and only when its WAL no longer fits", () => {
  const slots = { pg_2: 6_000, pg_3: 6_001, consumer: 20_000 };
  expect(runRound({ slots }).advanced).toBe('');
  expect(runRound({ slots, free: 15_000, has_archive: true }).advanced).toBe(
    `select pg_replication_slot_advance('pg_3', 'F/0'::pg_lsn - ${String(6_000 * 2 ** 20)})\n`,
  );
});

test('a checkpoint removes the WAL that a filling volume no longer retains', () => {
  const filling = { free: 9_000, wal: 60_000, settings: { ...settings, wal_keep_size: 40_000 } };
  const runWith = (facts: object) => runRound({ ...filling, ...facts }, raisedTo(40_000)).advanced;
  expect([{}, { free: 11_000 }, { pinned: 50_000 }].map(runWith)).toEqual(['checkpoint\n', '', '']);
});

const readReport = (facts: object, file?: string) =>
  runRound(facts, undefined, undefined, file === undefined ? {} : { 'pg-3': file }).report;
const [kept, removed] = ['000000020000000E00000010', '000000020000000E0000000F'];

test('an absent member is stranded only once the file from the start of its absence is removed', () => {
  expect(readReport({})).toEqual({ needed: { 'pg-3': usual.current_file }, stranded: [] });
  expect(readReport({}, kept)).toEqual({ needed: { 'pg-3': kept }, stranded: [] });
  expect(readReport({}, removed)).toEqual({ needed: { 'pg-3': removed }, stranded: ['pg-3'] });
});

test.each([
  ['it catches up', { receiving: ['pg-2', 'pg-3'] }],
  ['there is an archive', { has_archive: true }],
  ['this member is a standby', { is_primary: false, current_file: null }],
  ['the timeline has changed', { current_file: '000000040000000F00000000' }],
])('no member is stranded if %s', (_, facts) => {
  expect(readReport(facts, removed)).toMatchObject({ stranded: [] });
});
