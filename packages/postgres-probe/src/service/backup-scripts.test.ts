// @module-tag programs
import { spawnSync } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { LoadInput, OfflineLoader, VolumeSource } from '@moult/service';
import { expect, onTestFinished, test } from 'vitest';
import { postgresBackup } from './backup.js';

/** A fake PostgreSQL. It logs its database and statements, lists the databases of the file `listed`, and cannot open `broken`. */
const postgres = `for name; do :; done
printf '%s as %s: %s\\n' "$name" "\${RUNS_AS:-root}" "$(cat)" >>$FOLDER/sessions
[ "$name" != broken ] || { echo 'FATAL: no such file' >&2; exit 1; }
[ ! -e $FOLDER/listed ] || [ -e databases ] || cp $FOLDER/listed databases`;

/** A temporary folder with these files, in which scripts run with fake programs. A text that begins with `->` makes a link. */
function createFolder(files: Readonly<Record<string, string>>) {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'moult-backup-')));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const programs = {
    'bin/setpriv': '#!/bin/sh\nuser=${1#*=}; shift 4; RUNS_AS=$user exec "$@"',
    'lib/postgresql/17/bin/postgres': `#!/bin/sh\n${postgres}`,
    'lib/postgresql/17/bin/pg_controldata': '#!/bin/sh',
    'bin/chown': '#!/bin/sh',
    'bin/mktemp': '#!/bin/sh\necho $FOLDER/secrets',
    'lib/moult/secrets': '#!/bin/sh\nmkdir "$1"; touch "$1/$3" "$1/$4"',
  };
  for (const [name, text] of Object.entries({ ...programs, ...files })) {
    const path = join(folder, name);
    mkdirSync(dirname(path), { recursive: true });
    if (text.startsWith('->')) symlinkSync(join(folder, text.slice(2)), path);
    else writeFileSync(path, text, { mode: 0o755 });
  }
  const run = (script = '') => {
    const env = { FOLDER: folder, PATH: `${folder}/bin:${process.env['PATH'] ?? ''}` };
    const code = script.replaceAll('/usr/lib/', `${folder}/lib/`);
    const { status, stdout, stderr } = spawnSync('sh', ['-euc', code], { env, encoding: 'utf8' });
    return { status, said: (stdout + stderr).trim() };
  };
  return { folder, run, readSessions: () => readFileSync(join(folder, 'sessions'), 'utf8') };
}

const time = '2026-01-31T14:05:00Z';

/** Checks a recovered copy with these databases. Those that end in `!` are half dropped. */
function check(names: readonly string[], files: Readonly<Record<string, string>> = {}) {
  const listed = names.map((name) => `${name.endsWith('!') ? 't' : 'f'}\t${btoa(name)}\n`).join('');
  const { folder, run, readSessions } = createFolder({ listed, 'data/PG_VERSION': '17', ...files });
  const { said } = run(postgresBackup.archive?.buildCheckScript?.({ folder, time, serviceVersion: '17.1' }));
  return { said, sessions: readSessions() };
}

test('every database of a recovered copy is opened as postgres, whatever its name', () => {
  const name = `-a "b" $(id) 'c'\\`;
  const { said, sessions } = check(['template0', name]);
  expect(said).toMatch(/^done /);
  expect(sessions.match(/^.* as \w+(?=: begin)/gm)).toEqual(['template0 as postgres', `${name} as postgres`]);
  expect(check(['shop', 'broken']).said).toMatch(/^failed the database broken .* no such file/);
});

test('a half dropped database is accepted only at the last commit', () => {
  const checkAt = (last: string) => check(['shop!'], { 'last-commit': last }).said;
  expect(check(['shop!']).said).toMatch(/^failed .*shop.*build --refresh/);
  expect(checkAt('')).toMatch(/^failed /);
  expect(checkAt('2026-01-31T14:04:00.000000Z')).toMatch(/^failed .*--to 2026-01-31T14:04:00.000000Z$/);
  expect(checkAt('2026-01-31T14:05:00.000000Z')).toMatch(/^done DROP DATABASE had begun for shop/);
});

const snapshot = {
  'source/postgres/major': '17\n',
  'source/postgres/17/global/pg_control': 'control',
  'source/etcd/member/snap/db': 'db',
  'root-only/global/pg_control': '17\n',
};

test.each([
  ['a path as its version', { 'source/postgres/major': '../../root-only' }],
  ['a link as its version', { 'source/postgres/major': '->root-only/global/pg_control' }],
  ['a link as its control file', { 'source/postgres/17/global/pg_control': '->root-only/global/pg_control' }],
  ["a link as Patroni's state", { 'source/etcd/member/snap/db': '->root-only/global/pg_control' }],
])('root refuses a snapshot with %s', (_, planted) => {
  const verify = (files: Readonly<Record<string, string>>) => {
    const { folder, run } = createFolder(files);
    return run((postgresBackup as VolumeSource).verify(`${folder}/source`));
  };
  expect(verify(snapshot)).toEqual({ status: 0, said: '' });
  expect(verify({ ...snapshot, ...planted }).said).toContain('has no regular file');
});

const cluster = { nodes: [{ name: 'db-1', serviceAddress: '10.0.0.1' }] } as never;
const describeLoad = (folder: string): LoadInput => ({
  cluster,
  node: 'db-1',
  restore: 'r',
  ageMs: 0,
  volume: folder,
  source: `${folder}/source`,
  hasArchive: true,
});

test.each([
  ['17\n', '17'],
  ['..', 'invalid'],
  ['', '15'],
])('the version %j in a snapshot selects the folder %s', (major, selected) => {
  const { folder, run } = createFolder({
    'source/postgres/major': major,
    'source/postgres/15/PG_VERSION': '15\n',
  });
  const word = (postgresBackup.loader as OfflineLoader).selectData?.(describeLoad(folder)) ?? '';
  expect(run(`echo ${word}`).said).toBe(`${folder}/source/postgres/${selected}`);
});

const omitEtcd = (script = '') => script.replace(/^rm -rf \S+\/etcd$.*^mv -T \S+ \S+\/etcd$/ms, '');

test('the recovered data is changed only by postgres, who cannot write through a link to a file of root', () => {
  const { folder, run, readSessions } = createFolder({
    'bin/setpriv': '#!/bin/sh\nuser=${1#*=}; shift 4; RUNS_AS=$user exec "$@" 7<&-',
    'staged/data/postgresql.auto.conf': '',
    'root-only/file': 'of root',
  });
  const recovery = { folder: `${folder}/staged`, time, serviceVersion: '17.1' };
  const script = postgresBackup.archive?.buildLoadScript(describeLoad(folder), recovery, true) ?? '';
  // Only root has the descriptor through which the link leads.
  const load = `exec 7<${folder}/root-only\n${omitEtcd(script)}`;
  symlinkSync('/proc/self/fd/7/file', `${folder}/staged/data/moult-history`);
  expect(run(load).said).toContain('moult-history');
  expect(readFileSync(`${folder}/root-only/file`, 'utf8')).toBe('of root');
  rmSync(`${folder}/staged/data/moult-history`);
  expect(run(load)).toEqual({ status: 0, said: '' });
  expect(readFileSync(`${folder}/postgres/17/moult-history`, 'utf8')).toBe('r\n');
  expect(readSessions()).toContain('postgres as postgres: alter role');
});

/** Loads a backup with the databases `shop` and `half`, which is half dropped. `files` are in its data directory. */
function loadBackup(
  kind: 'point in time' | 'volume',
  isCopy: boolean,
  files: Readonly<Record<string, string>> = {},
) {
  const data = kind === 'volume' ? 'postgres.restored' : 'staged/data';
  const own = Object.entries({ 'postgresql.auto.conf': '', ...files });
  const { folder, run, readSessions } = createFolder({
    listed: `f\t${btoa('shop')}\nt\t${btoa('half')}\n`,
    'source/postgres/major': '17\n',
    ...Object.fromEntries(own.map(([name, text]) => [`${data}/${name}`, text])),
  });
  const input = { ...describeLoad(folder), isCopy };
  const recovery = { folder: `${folder}/staged`, time, serviceVersion: '17.1' };
  const script =
    kind === 'volume'
      ? (postgresBackup.loader as OfflineLoader).script(input)
      : postgresBackup.archive?.buildLoadScript(input, recovery, true);
  expect(run(`cd ${folder}\n${omitEtcd(script)}`)).toEqual({ status: 0, said: '' });
  return { sessions: readSessions(), hasRecord: existsSync(`${folder}/postgres/17/moult-disabled`) };
}

test.each(['volume', 'point in time'] as const)(
  'the load of a %s disables subscriptions and jobs only in a copy of another environment',
  (kind) => {
    const { sessions } = loadBackup(kind, true);
    expect(sessions).toMatch(/^shop as postgres: .*subenabled = false, subslotname = null.*pg_cron/m);
    expect(sessions).not.toContain('half');
    expect(loadBackup(kind, false).sessions).not.toContain('update');
  },
);

test('a repeated load keeps its record of what it disabled, and a copy of a copy does not inherit one', () => {
  const loadAfter = (restore: string) =>
    loadBackup('point in time', true, { 'moult-history': `${restore}\n`, 'moult-disabled': 'lines' })
      .hasRecord;
  expect(loadAfter('r')).toBe(true);
  expect(loadAfter('earlier')).toBe(false);
});
