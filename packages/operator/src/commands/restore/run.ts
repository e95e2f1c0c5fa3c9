import { abandonRestore } from '../../backup/abandon-restore.js';
import { restore } from '../../backup/restore.js';
import { restoreDefined } from './restore-defined.js';
import { loadRecordedSession } from '../../locate/recorded-sessions.js';
import type { OpenProvisioned } from '../command.js';
import type { CommandRequest } from './index.js';

/** Restores a backup or a point in time, recovers from a survivor, or abandons an unfinished restore. */
export async function runProvisioned(
  { definition, session, confirm }: OpenProvisioned,
  { id, from, to, fromSurvivor, abandon }: CommandRequest,
): Promise<void> {
  const request = { id, from, to, fromSurvivor, confirm };
  // Only the restore of a backup may create the cluster, for which it needs the working tree's definition.
  if (definition !== null && abandon !== true && fromSurvivor !== true)
    return restoreDefined(definition, session, request);
  const running = definition === null ? session : await loadRecordedSession(definition, session);
  return abandon === true ? abandonRestore(running) : restore(running, request);
}
