import type { ClusterConnection } from '@moult/service';
import { expect, onTestFinished, test, vi } from 'vitest';
import * as backups from '../../backup/restorable-backups.js';
import { TimeLimit } from '../../rollout/time-limit.js';
import { readMonitoring } from './monitoring.js';
import { ArchiveAccount } from '../../testing/archive-account.js';
import { type ArchiveState, judgeArchive } from './judge-archive.js';

const minutes = (count: number): number => count * 60_000;
const formatClock = (clock: string): string => `1970-01-01T${clock}:00Z`;
const ranges = [
  { from: minutes(10), to: minutes(20) },
  { from: minutes(30), to: minutes(199) },
];
const working: ArchiveState = {
  at: minutes(200),
  isEnabled: true,
  failedFile: null,
  lastArchivedAt: minutes(199),
  backlog: { files: 0, since: null },
  backupFailure: null,
  baseBackupAt: minutes(80),
  coverage: { ranges, hole: null },
};

async function readStatus(state: ArchiveState | null) {
  const account = await ArchiveAccount.create();
  account.monitors = state === null ? {} : { 'i-2': JSON.stringify(state) };
  const said: string[] = [];
  const status = await readMonitoring(
    { ...account.session, say: (line) => void said.push(line) },
    { maxAge: '26h' },
  );
  return { ...status, said: said.join('\n') };
}

test("status has the leader's ranges, gaps, backlog and base backup, and misses no backup", async () => {
  const { archive, backup, said } = await readStatus(working);
  expect(archive).toEqual({
    ranges: [
      { from: formatClock('00:10'), to: formatClock('00:20') },
      { from: formatClock('00:30'), to: formatClock('03:19') },
    ],
    gaps: [{ from: formatClock('00:20'), to: formatClock('00:30') }],
    lastArchivedAt: formatClock('03:19'),
    backlog: { files: 0, ageSeconds: 0 },
    baseBackup: { at: formatClock('01:20'), ageSeconds: 7_200 },
    problems: [],
  });
  expect(said).toContain(`not recoverable: ${formatClock('00:20')} to ${formatClock('00:30')}`);
  expect(backup?.isOverdue).toBe(false);
  expect(said).not.toMatch(/warning|there is no backup/);
});

test('status does not take the lock of a restore, which a hanging query would keep', async () => {
  const account = await ArchiveAccount.create();
  Object.assign(account, { isLocked: true, monitors: { 'i-2': JSON.stringify(working) } });
  expect((await readMonitoring(account.session, { maxAge: '26h' })).archive?.problems).toEqual([]);
});

test('an archive that no member reports is unknown, and does not count as a backup', async () => {
  const { archive, backup } = await readStatus(null);
  expect(archive).toMatchObject({ ranges: null, backlog: null, problems: [{ kind: 'unknown' }] });
  expect(backup?.isOverdue).toBe(true);
});

test('beside an old backup, a working archive satisfies only the default limit', async () => {
  const restorable = { id: 'old', at: formatClock('00:00') };
  const assess = vi.spyOn(backups, 'assessBackups').mockResolvedValue({ restorable } as never);
  onTestFinished(() => assess.mockRestore());
  const account = await ArchiveAccount.create();
  const session = { ...account.session, now: () => new Date(minutes(27 * 60)) };
  const isOverdue = async (state: ArchiveState, limit: Parameters<typeof readMonitoring>[1]) => {
    account.monitors = { 'i-2': JSON.stringify(state) };
    return (await readMonitoring(session, limit)).backup?.isOverdue;
  };
  expect(await isOverdue(working, { maxAge: '26h', isDefault: true })).toBe(false);
  expect(await isOverdue({ ...working, failedFile: 'A' }, { maxAge: '26h', isDefault: true })).toBe(true);
  expect(await isOverdue(working, { maxAge: '26h' })).toBe(true);
});

test('an older image has unknown ranges, and no problem', async () => {
  const { archive, said } = await readStatus({ ...working, coverage: 'unsupported' });
  expect(archive).toMatchObject({
    ranges: null,
    gaps: null,
    baseBackup: { ageSeconds: 7_200 },
    problems: [],
  });
  expect(said).toContain('--refresh');
});

test.each<[string, Partial<ArchiveState>]>([
  ['archiving-off', { isEnabled: false }],
  ['archiving-fails', { failedFile: 'A' }],
  ['archiving-lags', { backlog: { files: 1, since: minutes(194) } }],
  ['wal-missing', { coverage: { ranges, hole: { file: 'A', since: minutes(194) } } }],
  ['base-backup-fails', { backupFailure: 'denied' }],
  ['base-backup-missing', { baseBackupAt: null }],
  ['base-backup-overdue', { baseBackupAt: minutes(79) }],
  ['unknown', { baseBackupAt: 'unreadable', coverage: 'unreadable' }],
])('the problem %s is reported', (kind, changes) => {
  expect(judgeArchive({ ...working, ...changes }, 1).problems).toMatchObject([{ kind }]);
});

test('a short backlog or a new gap is no problem yet, but ends the last range', () => {
  const since = minutes(195);
  const coverage = { ranges, hole: { file: 'A', since } };
  const { gaps, problems } = judgeArchive({ ...working, backlog: { files: 2, since }, coverage }, 1);
  expect([gaps?.at(-1), problems]).toEqual([{ from: formatClock('03:15'), to: null }, []]);
});

test('a read that began before the time limit still ends with it', async () => {
  const { session } = await ArchiveAccount.create();
  const timeLimit = new TimeLimit();
  const hanging = new Promise<never>(() => undefined);
  timeLimit.apply({ memberMs: -60_000 } as ClusterConnection, session.release.service);
  expect(
    (await readMonitoring({ ...session, timeLimit }, undefined, hanging)).archive?.problems,
  ).toMatchObject([{ kind: 'unknown', message: expect.stringContaining('time limit') as string }]);
});
