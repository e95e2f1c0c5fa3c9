import { spanText } from '@moult/rolling-upgrade/internal';
import type { ArchiveSupport } from '@moult/service';
import type { ArchiveStatus } from '../results.js';

/** The state of an archive, as the service reports it. */
export type ArchiveState = NonNullable<ReturnType<NonNullable<ArchiveSupport['monitor']>['parse']>>;

type Problem = ArchiveStatus['problems'][number];

/** How long WAL may wait for the archive (ms). An upload takes seconds, and a crashed primary needs a few minutes to return with its WAL. */
const maxLagMs = 300_000;

/** A base backup is overdue after this many intervals, which leaves the next one a whole interval to finish. */
const overdueIntervals = 2;

const formatTime = (ms: number): string => new Date(ms).toISOString().replace('.000', '');

/** The status of an archive whose state cannot be read. Safety rule: that is a problem, so that monitoring fails. Pure. */
export function unknownArchive(because: string): ArchiveStatus {
  const problems = [{ kind: 'unknown', message: `The state of the archive is unknown: ${because}` }];
  return { ranges: null, gaps: null, lastArchivedAt: null, backlog: null, baseBackup: null, problems };
}

/** Turns the state of an archive into its status. Ages are measured with the node's clock. Pure. */
export function judgeArchive(state: ArchiveState, baseBackupHours: number): ArchiveStatus {
  const { at, lastArchivedAt, backlog, baseBackupAt } = state;
  const measureAge = (since: number): number => Math.max(0, Math.floor((at - since) / 1_000));
  return {
    ...listCoverage(state),
    lastArchivedAt: lastArchivedAt === null ? null : formatTime(lastArchivedAt),
    backlog: { files: backlog.files, ageSeconds: measureAge(backlog.since ?? at) },
    baseBackup:
      typeof baseBackupAt === 'number'
        ? { at: formatTime(baseBackupAt), ageSeconds: measureAge(baseBackupAt) }
        : null,
    problems: [
      ...checkArchiving(state),
      ...checkCoverage(state),
      ...checkBaseBackups(state, baseBackupHours),
    ],
  };
}

function listCoverage({ coverage, backlog }: ArchiveState): Pick<ArchiveStatus, 'gaps' | 'ranges'> {
  if (typeof coverage === 'string') return { ranges: null, gaps: null };
  // A range ends with an upload. While the archive lags, that upload has only commits from before the oldest waiting file.
  const ranges = coverage.ranges.map(({ from, to }) => ({
    from: formatTime(from),
    to: formatTime(Math.max(from, Math.min(to, backlog.since ?? to))),
  }));
  const gaps = ranges.map(({ to }, index) => ({ from: to, to: ranges[index + 1]?.from ?? null }));
  return { ranges, gaps: coverage.hole === null ? gaps.slice(0, -1) : gaps };
}

function checkArchiving({ at, isEnabled, failedFile, backlog }: ArchiveState): readonly Problem[] {
  if (!isEnabled)
    return [{ kind: 'archiving-off', message: 'WAL archiving is off, or its command was replaced.' }];
  if (failedFile !== null)
    return [{ kind: 'archiving-fails', message: `WAL archiving fails at ${failedFile}.` }];
  const lagMs = at - (backlog.since ?? at);
  if (lagMs <= maxLagMs) return [];
  return [{ kind: 'archiving-lags', message: `WAL has waited ${spanText(lagMs)} for the archive.` }];
}

function checkCoverage({ at, coverage }: ArchiveState): readonly Problem[] {
  if (coverage === 'unreadable') return unknownArchive('the primary cannot list it.').problems;
  if (coverage === 'unsupported' || coverage.hole === null || at - coverage.hole.since <= maxLagMs) return [];
  const message = `The archive lacks ${coverage.hole.file}, so no later time is recoverable until the next base backup.`;
  return [{ kind: 'wal-missing', message }];
}

function checkBaseBackups(
  { at, baseBackupAt, backupFailure }: ArchiveState,
  hours: number,
): readonly Problem[] {
  if (backupFailure !== null)
    return [{ kind: 'base-backup-fails', message: `The last base backup failed: ${backupFailure.trim()}` }];
  if (baseBackupAt === null)
    return [{ kind: 'base-backup-missing', message: 'The current data has no base backup yet.' }];
  if (baseBackupAt === 'unreadable' || at - baseBackupAt <= overdueIntervals * hours * 3_600_000) return [];
  const message = `The newest base backup is overdue: baseBackupHours is ${String(hours)}.`;
  return [{ kind: 'base-backup-overdue', message }];
}
