import { withManagedAdopted } from '../../adopted/with-managed.js';
import { backUpBeforeChange } from '../../backup/backup.js';
import { readRunningStack } from '../../backup/cluster-state.js';
import { warnOfUnrestorableBackup } from '../../backup/restorable-backups.js';
import { openSsh } from '../../provisioned/rollout/open-ssh.js';
import { readProvisioned } from '../../provisioned/rollout/provisioned-cluster.js';
import { explainNoBackup, keepsData } from '../../rollout/backup-choice.js';
import { finalizeCluster } from '../../rollout/finalize.js';
import type { FinalizeOptions } from '../api.js';
import type { OpenAdopted, OpenProvisioned } from '../command.js';
import { openRecordedSsh } from '../../locate/recorded-sessions.js';
import type { CommandSession } from '../../provisioned/session/cluster-session.js';

/** Takes a backup, and finalizes the last upgrade. */
export async function runProvisioned(
  { definition, session, confirm }: OpenProvisioned<CommandSession>,
  { backup: requested }: FinalizeOptions,
): Promise<void> {
  const { service } = definition ?? session.release;
  if (service.finalization !== undefined)
    await (definition === null ? openSsh(session) : openRecordedSsh(definition, session));
  await warnOfUnrestorableBackup(session);
  const whyNone = keepsData(session) ? explainNoBackup(service) : 'the environment is throwaway';
  const take = async (): Promise<void> => backUpBeforeChange(session, await readRunningStack(session));
  const backup = whyNone === undefined ? { take, requested } : { whyNone };
  await finalizeCluster(await readProvisioned(session), confirm, backup);
}

/** Finalizes the last upgrade. */
export function runAdopted(adopted: OpenAdopted): Promise<void> {
  return withManagedAdopted(adopted, {}, (managed) => finalizeCluster(managed, adopted.confirm));
}
