import type { RestoreEntry } from '@moult/aws/internal';
import type { CommandFailed } from '@moult/service';
import { createRefusal } from '../state/describe-operation.js';
import { assignCommand } from '../provisioned/session/admit-session.js';
import type { ClusterSession } from '../provisioned/session/cluster-session.js';

/** The refusal of a restore from another source than the unfinished one. */
export function createSourceRefusal(session: ClusterSession, entry: RestoreEntry): CommandFailed {
  return createRefusal({ kind: 'restore', entry }, assignCommand(session, 'restore').operations);
}
