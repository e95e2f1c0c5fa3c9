import { runAsRoot } from '@moult/aws/internal';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import { withMemberScripts } from '../../backup/member-scripts.js';
import { type ArchiveState, judgeArchive, unknownArchive } from './judge-archive.js';
import type { ArchiveStatus } from '../results.js';
import type { MemberSession } from '../../provisioned/session/cluster-session.js';

/** The deadline for reading the archive's state (ms). It exceeds the script's own limits. */
const readMs = 100_000;

/** Reads the state of point-in-time recovery. Undefined if the cluster has none. A failed read is a problem of the result. */
export async function readArchiveStatus(session: MemberSession): Promise<ArchiveStatus | undefined> {
  const { archive: settings, service } = session.release;
  const monitor = service.backup?.archive?.monitor;
  if (settings === undefined || monitor === undefined) return undefined;
  const reading = withMemberScripts(session, readMs, (targets) =>
    Promise.any(
      targets.map(async (target): Promise<ArchiveState> => {
        const state = monitor.parse(await runAsRoot(target, monitor.script));
        if (state === null) throw new Error(`${target.node} does not archive`);
        return state;
      }),
    ),
  );
  return reading.then(
    (state) => judgeArchive(state, settings.baseBackupHours),
    (error: unknown) => unknownArchive(describeFailure(error)),
  );
}

function describeFailure(error: unknown): string {
  if (!(error instanceof AggregateError)) return errorMessage(error);
  return error.errors.map(errorMessage).join('; ') || 'no instance is running';
}

/** Formats the state of an archive. `refresh` is the command that updates the image. Pure. */
export function describeArchive(status: ArchiveStatus, refresh: string): readonly string[] {
  const { ranges, gaps, backlog, baseBackup, problems } = status;
  const isOldImage = ranges === null && problems.every(({ kind }) => kind !== 'unknown');
  const covered = ranges?.map(({ from, to }) => `${from} to ${to}`).join(', ') ?? 'unknown';
  const advice = isOldImage ? `, because the image is too old to list them. To update it: ${refresh}` : '';
  return [
    `recoverable times: ${covered || 'none'}${advice}`,
    ...(gaps ?? []).map(({ from, to }) => `not recoverable: ${from} to ${to ?? 'now'}`),
    ...(backlog === null ? [] : [`archive backlog: ${String(backlog.files)} WAL files`]),
    ...(baseBackup === null
      ? []
      : [`the newest base backup is ${(baseBackup.ageSeconds / 3_600).toFixed(1)} h old`]),
    ...problems.map(({ message }) => `warning: ${message}`),
  ];
}
