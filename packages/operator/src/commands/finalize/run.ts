import { withManagedAdopted } from '../../adopted/with-managed.js';
import { backUpBeforeChange } from '../../backup/backup.js';
import { readRunningStack } from '../../backup/cluster-state.js';
import { warnOfUnrestorableBackup } from '../../backup/restorable-backups.js';
import { prepareFinalization } from '../rollback/recover.js';
import { openSsh } from '../../provisioned/rollout/open-ssh.js';
import { readProvisioned } from '../../provisioned/rollout/provisioned-cluster.js';
import { admitSession } from '../../provisioned/session/admit-session.js';
import type { ClusterSession } from '../../provisioned/session/cluster-session.js';
import { explainNoBackup, keepsData } from '../../rollout/backup-choice.js';
import { finalizeCluster } from '../../rollout/finalize.js';
import type { FinalizeOptions } from '../api.js';
import type { OpenAdopted, OpenProvisioned } from '../command.js';

/** Takes a backup, and finalizes the last upgrade. */
export async function runProvisioned(
  cluster: OpenProvisioned,
  { backup: requested }: FinalizeOptions,
): Promise<void> {
  const session = await prepare(cluster);
  await warnOfUnrestorableBackup(session);
  const whyNone = keepsData(session)
    ? explainNoBackup(cluster.session.release.service)
    : 'the environment is throwaway';
  const take = async (): Promise<void> => backUpBeforeChange(session, await readRunningStack(session));
  const backup = whyNone === undefined ? { take, requested } : { whyNone };
  await finalizeCluster(await readProvisioned(session), cluster.confirm, backup);
}

async function prepare({ definition, session }: OpenProvisioned): Promise<ClusterSession> {
  if (definition !== null) return prepareFinalization(definition, session);
  if (session.release.service.finalization !== undefined)
    await openSsh(await admitSession(session, 'finalize'));
  return session;
}

/** Finalizes the last upgrade. */
export function runAdopted(adopted: OpenAdopted): Promise<void> {
  return withManagedAdopted(adopted, {}, (managed) => finalizeCluster(managed, adopted.confirm));
}
