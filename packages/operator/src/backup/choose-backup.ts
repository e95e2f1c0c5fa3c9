import type { RestoreEntry } from '@moult/aws/internal';
import { readBackup } from './backup-content.js';
import { createRefusal } from '../state/describe-operation.js';
import { describePointInTime, isPointInTime } from './point-in-time.js';
import { findBackup, type Restorable } from './stored-backups.js';
import { findCopy } from './upgrade-copies.js';
import type { AccountSession, CommandSession } from '../provisioned/session/cluster-session.js';

/** Finds the named backup, copy or point in time. The default is the source of an unfinished restore, or else the newest backup. */
export async function chooseBackup(
  session: CommandSession,
  { id, from }: Readonly<Record<'from' | 'id', string | undefined>>,
  unfinished: RestoreEntry | null,
): Promise<Restorable> {
  const usual = unfinished?.backup ?? { environment: session.config.environment, id: undefined };
  const wanted = { environment: from ?? usual.environment, id: id ?? usual.id };
  if (unfinished !== null && (wanted.id !== usual.id || wanted.environment !== usual.environment))
    throw createRefusal({ kind: 'restore', entry: unfinished }, session.operations);
  return findSource(session, wanted);
}

/** Finds the named backup, copy or point in time of an environment, or else its newest backup. */
export async function findSource(
  session: AccountSession,
  wanted: Parameters<typeof findBackup>[1],
): Promise<Restorable> {
  if (isPointInTime(wanted.id)) return describePointInTime(session, wanted.id, wanted.environment);
  const copy = wanted.id === undefined ? undefined : await findCopy(session, wanted.environment, wanted.id);
  if (copy !== undefined) return copy;
  const manifest = await findBackup(session, wanted);
  return { manifest, read: () => readBackup(session, manifest) };
}
