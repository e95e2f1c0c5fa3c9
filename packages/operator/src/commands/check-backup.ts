import { sayUnchecked, warnOfUnrestorableBackup } from '../backup/restorable-backups.js';
import { loadRecordedSession } from '../locate/recorded-sessions.js';
import type { OpenProvisioned } from './command.js';

/** After a successful change of a defined cluster, warns if it cannot load its newest backup. */
export async function checkBackup({ definition, session }: OpenProvisioned): Promise<void> {
  if (definition !== null)
    await loadRecordedSession(definition, session).then(warnOfUnrestorableBackup, (error: unknown) =>
      sayUnchecked(session, error),
    );
}
