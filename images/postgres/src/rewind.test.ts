// @module-tag programs
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';

const script = readFileSync(join(import.meta.dirname, '../cluster/recovery/rewind'), 'utf8');

const nameSegment = (number: number): string => `0000000100000000${number.toString(16).padStart(8, '0')}`;

/** Stands in for a rewind from segment 2 of 4 KiB, after a divergence in segment 5. The source has only segment 4, and segment 5 is kept. */
const rewinding = `cd "$2"
rm pg_wal/*[1-46]
printf '1\\t0/5800\\tpromoted\\n' >pg_wal/00000002.history
echo source >pg_wal/${nameSegment(4)}
echo 'START WAL LOCATION: 0/2028 (file ${nameSegment(2)})' >backup_label
echo 'pg_rewind: servers diverged at WAL location 0/5800 on timeline 1' >&2
echo 'pg_rewind: rewinding from last common checkpoint at 0/4060 on timeline 1' >&2`;

/** Runs the script on a member with the segments 1 to 6, and returns the first word of each segment that it has afterwards. */
function rewind(program: string) {
  const folder = mkdtempSync(join(tmpdir(), 'moult-rewind-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const [wal, config] = [join(folder, 'pg_wal'), join(folder, 'patroni.json')];
  mkdirSync(wal);
  for (const number of [1, 2, 3, 4, 5, 6])
    writeFileSync(join(wal, nameSegment(number)), `own-${String(number)}`.padEnd(4096));
  writeFileSync(config, JSON.stringify({ postgresql: { bin_dir: folder } }));
  writeFileSync(join(folder, 'pg_rewind'), `#!/bin/sh\n${program}\n`, { mode: 0o755 });
  const local = script.replace('/run/postgres/patroni.json', config);
  const { status, stderr } = spawnSync('python3', ['-c', local, '-D', folder], { encoding: 'utf8' });
  const segments = readdirSync(wal)
    .filter((name) => !name.endsWith('.history'))
    .map((name) => readFileSync(join(wal, name), 'utf8').trim());
  return { status, stderr, segments };
}

test('the deleted WAL between the checkpoint and the divergence is put back, and the diverged segment is removed', () => {
  expect(rewind(rewinding)).toMatchObject({ status: 0, segments: ['own-2', 'own-3', 'source'] });
});

test('a failed rewind keeps its exit code and its message, and gets no WAL back', () => {
  expect(rewind(`${rewinding}\necho lost >&2\nexit 1`)).toEqual({
    status: 1,
    stderr: expect.stringContaining('lost') as string,
    segments: ['source', 'own-5'],
  });
});

test('a timeline that the cluster has continued keeps its segments', () => {
  expect(rewind(`${rewinding}\nrm pg_wal/*.history`).segments).toEqual(['own-2', 'own-3', 'source', 'own-5']);
});

test('a segment that the rewind has shortened is not put back', () => {
  const { segments } = rewind(`echo short >"$2/pg_wal/${nameSegment(3)}"\n${rewinding}`);
  expect(segments).toEqual(['own-2', 'source']);
});

test('a signal to cancel does not orphan a rewind', () => {
  expect(rewind(`kill $PPID\n${rewinding}`)).toMatchObject({ status: 0, segments: { length: 3 } });
});

test('a rewind succeeds even if the WAL cannot be put back', () => {
  const { status, stderr } = rewind(`${rewinding}\nrm backup_label`);
  expect([status, stderr]).toEqual([0, expect.stringContaining('cannot keep the WAL')]);
});

test('a member that needs no rewind is unchanged', () => {
  const { status, segments } = rewind("echo 'pg_rewind: no rewind required' >&2");
  expect([status, segments.length]).toEqual([0, 6]);
});
