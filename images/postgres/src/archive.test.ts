// @module-tag programs
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';

const folder = join(import.meta.dirname, '../cluster/archive');
const day = 86_400;

/** Runs shell code with the archive's functions. `pgbackrest info` lists these backups, as [day, type, timeline] by stanza. */
function run(code: string, stanzas: Record<string, [number, string, number][]> = {}, status = 0) {
  const cwd = mkdtempSync(join(tmpdir(), 'moult-archive-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const info = Object.entries(stanzas).map(([name, backups]) => ({
    name,
    status: { code: status },
    repo: [{ status: { message: 'timeout' } }],
    db: [{ version: '17' }],
    backup: backups.map(([at, type, timeline]) => ({
      type,
      label: `day${String(at)}`,
      timestamp: { stop: at * day },
      archive: { stop: `0000000${String(timeline)}0000000000000001` },
      info: { size: 1 },
    })),
  }));
  writeFileSync(join(cwd, 'info'), JSON.stringify(info));
  writeFileSync(join(cwd, 'settings'), 'days=14 hours=24');
  // The archive has all WAL up to the current timeline if the file `continuous` exists.
  writeFileSync(join(cwd, 'archive-wal'), '#!/bin/sh\ncat >/dev/null; test -e continuous', { mode: 0o755 });
  const script = `run=. data=. lib=.
. ${folder}/archive-schedule.sh
. ${folder}/archive-recovery.sh
die() { echo "$*"; exit 1; }
backrest() { case $* in *info) cat info ;; *delete) echo "delete \${1#*=}" ;; esac; }
${code}`;
  const { status: exit, stdout, stderr } = spawnSync('sh', ['-euc', script], { cwd, encoding: 'utf8' });
  return { exit, said: (stdout + stderr).trim().replaceAll('\n', '; ') };
}

const schedule = (
  today: number,
) => `major_here() { :; }; read_stanza() { echo own; }; sleep() { :; }; query() { :; }
date() { echo ${String(today * day)}; }; run_on_primary() { echo "\${1#*=}"; }
back_up_if_due 00000002`;

test.each<[string, Parameters<typeof run>[1], RegExp]>([
  ['an empty archive', {}, /^full/],
  ['a new history', { old: [[19.5, 'full', 2]] }, /^full/],
  [
    'a week after the last full one',
    {
      own: [
        [12, 'full', 2],
        [18, 'diff', 2],
      ],
    },
    /^full/,
  ],
  ['a day after the last one', { own: [[18, 'full', 2]] }, /^diff/],
  ['a new timeline after a gap', { own: [[19.5, 'full', 1]] }, /^diff/],
  ['a history that is resumed', { own: [[19.25, 'full', 2]], other: [[19.5, 'full', 2]] }, /^diff/],
  ['a recent one', { own: [[19.5, 'full', 2]] }, /^1771201$/],
])('the backup that is due for %s', (_, stanzas, expected) => {
  expect(run(schedule(20), stanzas).said).toMatch(expected);
});

test('a switchover starts no backup, and postpones none that is due', () => {
  const plan = (at: number) => run(`touch continuous; ${schedule(20)}`, { own: [[at, 'full', 1]] }).said;
  expect([plan(19.5), plan(18)]).toEqual(['1771201', 'diff; 1728000']);
});

test('a history is deleted only when the retention no longer reaches into it', () => {
  const stanzas: Parameters<typeof run>[1] = {
    own: [[1, 'full', 1]],
    a: [[2, 'full', 1]],
    b: [[10, 'full', 1]],
  };
  expect(run(schedule(23), stanzas).said).not.toContain('delete');
  expect(run(schedule(25), stanzas).said.match(/delete \w+/g)).toEqual(['delete a']);
});

test('an unreadable archive is not taken for an empty one', () => {
  expect(run(schedule(20), { own: [] }, 99)).toEqual({ exit: 5, said: 'the archive is unreadable: timeout' });
});

test('a time is recovered from the history that the cluster had then', () => {
  const choose = (time: number) =>
    run(`list_backups | choose_backup ${String(time)} | jq -r '"\\(.stanza) \\(.label)"'`, {
      z: [[1, 'full', 1]],
      a: [[3, 'full', 1]],
    }).said;
  expect([day, 3 * day, 3 * day + 1].map(choose)).toEqual([
    'the earliest time in the archive is 1970-01-02T00:00:01Z',
    'z day1',
    'a day3',
  ]);
});

test('an error of S3 aborts a recovery, and only a missing file ends it', () => {
  const [get = ''] = /^get_wal.*?^}/ms.exec(readFileSync(join(folder, 'archive'), 'utf8')) ?? [];
  const exits = [0, 1, 103].map(
    (code) => run(`${get}\nbackrest() { return ${String(code)}; }\nget_wal a b c`).exit,
  );
  expect(exits).toEqual([0, 1, 255]);
});

test('a recovery gets the higher of the current limits and those of its backup', () => {
  const { said } =
    run(`write() { printf "max_prepared_transactions = '%s'\\nmax_replication_slots = '%s'\\n" "$@"; }
write 100 8 >now; write 20 10 >old; raise_limits lost old; raise_limits now old; tail -n 2 old`);
  expect(said).toBe("max_prepared_transactions = '100'; max_replication_slots = '10'");
});

test('PostgreSQL replays up to the last wanted commit, and not up to the time', () => {
  const { said } = run(
    `lib=$PWD RUNTIME_DIRECTORY=$PWD
printf '#!/bin/sh\\necho 2 recovery_target_lsn=0/1 LAST' >archive-wal; chmod +x archive-wal
has_room() { :; }; sed() { :; }; raise_limits() { mkdir data; }; build_patroni_state() { :; }; sync() { :; }
replay_wal() { echo "$*"; }
replay_archive "$PWD" 1970-01-03T00:00Z 17 orders </dev/null; cat done`,
    { own: [[1, 'full', 1]] },
  );
  expect(said).toMatch(/%p -c recovery_target_timeline=2 -c recovery_target_lsn=0\/1; .* at LAST$/);
});
