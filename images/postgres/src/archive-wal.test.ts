// @module-tag programs
import { spawnSync } from 'node:child_process';
import { copyFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';

/** An archived segment. Times are seconds after 2026-01-01T00:00:00Z, and each record has a kind and a time. */
type Segment = readonly [timeline: number, number: number, upload: number, ...records: string[]];

const start = Date.parse('2026-01-01T00:00:00Z') / 1_000;
const formatHex = (value: number, digits = 8): string =>
  value.toString(16).toUpperCase().padStart(digits, '0');
const nameSegment = (timeline: number, number: number): string =>
  formatHex(timeline) + formatHex(Math.floor(number / 256)) + formatHex(number % 256);
const formatTime = (seconds: number): string =>
  new Date((start + seconds) * 1_000).toISOString().replace('Z', '000Z');

/** A fake pgBackRest, whose segments have an empty header and then the text that the fake pg_waldump prints. */
const pgbackrest = `#!/bin/sh
case $1 in
repo-ls) cat "listing-\${3##*/}" ;;
repo-get) cat "\${2##*/}" ;;
*) { head -c 20 /dev/zero; cat "$5"; } >"$6" ;;
esac`;
const waldump =
  '#!/bin/sh\ntail -qc +21 scan/* | tee /dev/stderr | { ! grep -q DAMAGE; } && tail -qc +21 scan/*';

const formatLsn = (number: number, offset: number): string =>
  `${Math.floor(number / 256).toString(16)}/${formatHex((number % 256) * 2 ** 24 + offset)}`;

function describeBackup(at: number, number: number, timeline = 1, stanza = 'own') {
  const [name, lsn] = [nameSegment(timeline, number), formatLsn(number, 0x180)];
  return { stanza, label: 'B', at: start + at, timeline: formatHex(timeline), first: name, last: name, lsn };
}

/** Runs `archive-wal`. Timeline 2 begins in the segment `promotion`, if that is given. */
function run(words: readonly string[], input: object, segments: readonly Segment[], promotion?: number) {
  const cwd = mkdtempSync(join(tmpdir(), 'moult-wal-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const write = (name: string, text: string): void => writeFileSync(join(cwd, name), text, { mode: 0o755 });
  const folders: Record<string, Record<string, object>> = { own: { '17-1': {} }, next: { '17-1': {} } };
  const add = (folder: string, name: string, entry = {}): void => {
    folders[folder] = { ...folders[folder], [name]: entry };
  };
  for (const [timeline, number, upload, ...records] of segments) {
    const name = nameSegment(timeline, number);
    add('17-1', name.slice(0, 16));
    add(name.slice(0, 16), `${name}-${'a'.repeat(40)}.zst`, { time: start + upload });
    const lines = records.map((record, index) => {
      const at = formatTime(Number(record.split(' ').at(-1)))
        .replace('T', ' ')
        .replace('Z', ' UTC');
      const lsn = formatLsn(number, (index + 1) * 0x100);
      return `rmgr: Transaction len (rec/tot): 34/34, tx: 7, lsn: ${lsn}, prev 0/0, desc: ${record.replace(/\d+$/, at)}\n`;
    });
    write(name, lines.join(''));
  }
  if (promotion !== undefined) {
    add('17-1', '00000002.history');
    write('00000002.history', `1\t${formatLsn(promotion, 0x80)}\tno recovery target specified\n`);
  }
  for (const [name, entries] of Object.entries(folders)) write(`listing-${name}`, JSON.stringify(entries));
  write('pgbackrest', pgbackrest);
  write('waldump', waldump);
  for (const name of ['archive-wal', 'archive_listing.py'])
    copyFileSync(join(import.meta.dirname, '../cluster/archive', name), join(cwd, name));
  const options = { cwd, encoding: 'utf8', input: JSON.stringify(input) } as const;
  if (words[0] !== 'target') spawnSync('python3', ['./archive-wal', 'summarize', 'summary'], options);
  const { status, stdout, stderr } = spawnSync('python3', ['./archive-wal', ...words], options);
  return (stdout + stderr).trim() || `status ${String(status)}`;
}

const findTarget = (time: number, segments: readonly Segment[], promotion?: number): string =>
  run(
    ['target', formatTime(time), './waldump'],
    describeBackup(10, 1),
    [[1, 1, 9, 'COMMIT 5'], ...segments],
    promotion,
  );

test('a recovery stops at the last wanted commit, however long the quiet period after it is', () => {
  const quiet = [3, 4, 5, 6].map((number): Segment => [1, number, number * 60]);
  const segments: Segment[] = [
    [1, 2, 60, 'COMMIT 20', 'COMMIT 30', 'ABORT 40'],
    ...quiet,
    [1, 7, 500, 'COMMIT 450'],
  ];
  expect(findTarget(440, segments)).toBe(`current recovery_target_lsn=0/2000200 ${formatTime(30)}`);
  expect(findTarget(20, segments)).toBe(`current recovery_target_lsn=0/2000100 ${formatTime(20)}`);
  expect(findTarget(15, segments)).toBe('current recovery_target=immediate');
});

test.each(['PREPARE gid a: b: 30', 'COMMIT_PREPARED 9: 30', 'ABORT_PREPARED 9: 30'])(
  '%s is wanted too',
  (record) => {
    expect(findTarget(35, [[1, 2, 60, 'COMMIT 20', record, 'ABORT 40']])).toContain('0/2000200');
  },
);

test('an archive that ends early is accepted only at its last commit', () => {
  const segments: Segment[] = [
    [1, 2, 60, 'COMMIT 20'],
    [1, 4, 120, 'COMMIT 100'],
  ];
  expect(findTarget(21, segments)).toMatch(new RegExp(`^the archive ends .* --to ${formatTime(20)}$`));
  expect(findTarget(20, segments)).toContain('recovery_target_lsn=0/2000100');
  expect(findTarget(21, [])).toContain('no commit after the base backup');
});

test('the time that a refusal suggests includes every commit, also if they are out of order', () => {
  const segments: Segment[] = [[1, 2, 60, 'COMMIT 20', 'COMMIT 22', 'COMMIT 21']];
  expect(findTarget(30, segments)).toContain(`--to ${formatTime(22)}`);
  expect(findTarget(22, segments)).toContain('recovery_target_lsn=0/2000300');
});

test('a segment that cannot be read is not taken for one without commits', () => {
  const segments: Segment[] = [
    [1, 2, 60, 'COMMIT 20', 'DAMAGE 21'],
    [1, 3, 120, 'COMMIT 100'],
  ];
  expect(findTarget(50, segments)).toMatch(/^waldump failed/);
});

test('the commits that a failover has discarded are not recovered', () => {
  const segments: Segment[] = [
    [1, 2, 900, 'COMMIT 20'],
    [1, 3, 900, 'COMMIT 30', 'COMMIT 40', 'COMMIT 99'],
    [2, 3, 120, 'COMMIT 30', 'COMMIT 100'],
  ];
  expect(findTarget(50, segments, 3)).toBe(`2 recovery_target_lsn=0/3000100 ${formatTime(30)}`);
});

function listRanges(backups: readonly object[], segments: readonly Segment[], promotion = 4) {
  const { ranges, hole } = JSON.parse(
    run(['ranges', 'summary', 'own', 'data', './waldump'], backups, segments, promotion),
  ) as {
    ranges: { from: number; to: number }[];
    hole: { file: string } | null;
  };
  return [
    ...ranges.map(({ from, to }) => `${String(from - start)}-${String(to - start)}`),
    hole?.file ?? 'open',
  ];
}

test('a missing segment is a gap until the next base backup, or until it arrives', () => {
  const segments: Segment[] = [
    [1, 1, 9],
    [1, 2, 60, 'COMMIT 60'],
    [2, 4, 200],
    [2, 5, 299],
    [2, 6, 400],
  ];
  const [first, second] = [describeBackup(10, 1), describeBackup(300, 5, 2)];
  expect(listRanges([first], segments)).toEqual(['10-60', nameSegment(1, 3)]);
  expect(listRanges([first, second], segments)).toEqual(['10-60', '300-400', 'open']);
  expect(listRanges([first, second], [...segments, [1, 3, 500]])).toEqual(['10-400', 'open']);
  expect(listRanges([], segments)).toEqual(['open']);
});

test('a gap begins at the last archived commit, however late that was uploaded', () => {
  const segments: Segment[] = [
    [1, 1, 9],
    [1, 2, 5_000, 'COMMIT 60'],
    [2, 4, 5_100],
    [2, 5, 5_299],
  ];
  const [first, second] = [describeBackup(10, 1), describeBackup(5_300, 5, 2)];
  expect(listRanges([first], segments)).toEqual(['10-60', nameSegment(1, 3)]);
  expect(listRanges([first, second], segments)).toEqual(['10-60', '5300-5300', 'open']);
});

test('there is a gap between two histories, and no range for a backup without its WAL', () => {
  const segments: Segment[] = [
    [1, 1, 9],
    [1, 2, 60, 'COMMIT 60'],
    [2, 5, 299],
  ];
  const backups = [describeBackup(10, 1), describeBackup(100, 3), describeBackup(300, 5, 2, 'next')];
  expect(listRanges(backups, segments)).toEqual(['10-60', '300-300', 'open']);
});

/** The segments from one number to another, each uploaded at its number. */
const listSegments = (timeline: number, from: number, to: number): Segment[] =>
  Array.from({ length: to - from + 1 }, (_, index) => [timeline, from + index, from + index]);

test('summarized directories hide neither a missing segment nor the end of a timeline', () => {
  const segments = [...listSegments(1, 1, 1_023), ...listSegments(2, 900, 1_600)];
  const without = (missing: number) => segments.filter(([, number]) => number !== missing);
  const backups = [describeBackup(10, 1, 1, 'next')];
  expect(listRanges(backups, segments, 900)).toEqual(['10-1600', 'open']);
  expect(listRanges(backups, without(600), 900)).toEqual(['10-599', nameSegment(1, 600)]);
  expect(listRanges(backups, without(900), 900)).toEqual(['10-899', nameSegment(2, 900)]);
  expect(listRanges([...backups, describeBackup(400, 1_500, 2)], segments, 900)).toEqual([
    '10-399',
    '400-1600',
    'open',
  ]);
});

test('a new timeline is reached only if the archive has every segment before it, and its history', () => {
  const reaches = (last: number, promotion?: number) =>
    run(['reaches', 'summary', formatHex(2)], [describeBackup(10, 1)], listSegments(1, 1, last), promotion);
  expect([reaches(3, 4), reaches(2, 4), reaches(3)]).toEqual(['status 0', 'status 1', 'status 1']);
});
