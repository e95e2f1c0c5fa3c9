import { type RestoreEntry, S3RestoreJournal } from '@moult/aws';
import { CommandFailed } from '@moult/service';
import { type ClusterSession, recordsLocation } from './cluster-session.js';

/** The commands that cannot disturb a restore, or that check for one themselves. */
const allowed: ReadonlySet<string> = new Set([
  'backup',
  'connect',
  'destroy',
  'journal',
  'outputs',
  'plan',
  'restore',
]);

/** The last entry of a restore that has not ended, or null. */
export async function unfinishedRestore(session: ClusterSession): Promise<RestoreEntry | null> {
  const { entries } = await new S3RestoreJournal(session.clients.s3, recordsLocation(session)).read();
  const last = entries.at(-1);
  return last === undefined || last.stage === 'done' || last.stage === 'abandoned' ? null : last;
}

/**
 * Safety rule: no other command changes a cluster during a restore, because its members may hold different data. `status` prints a notice.
 * @throws {CommandFailed} (4)
 */
export async function refuseDuringRestore(session: ClusterSession, command: string): Promise<void> {
  if (session.release.service.backup === undefined || allowed.has(command)) return;
  const entry = await unfinishedRestore(session);
  if (entry === null) return;
  const failure = restoreUnfinished(session, entry);
  // During the restore's `create` stage, commands only get a notice, because they may be needed to finish creating the still empty cluster.
  if (command !== 'status' && entry.stage !== 'create') throw failure;
  session.say(`${failure.message} To resume: ${session.typed.other('restore')}`);
}

/** The refusal that names an unfinished restore. */
export function restoreUnfinished({ typed }: ClusterSession, entry: RestoreEntry): CommandFailed {
  const { backup, stage, at, by } = entry;
  const because = `The restore of backup ${backup.id} is unfinished: ${by} began its stage "${stage}" at ${at}. Finish it, or abandon it with restore --abandon.`;
  return CommandFailed.of('restore-unfinished', 4, because, typed.other('restore'));
}
