import { CommandFailed, type ExitCode } from '@moult/service';
import { create } from '../provisioned/commands/create.js';
import { rollback } from '../provisioned/commands/operate.js';
import { readProvisioned } from '../provisioned/rollout/provisioned-cluster.js';
import { type ClusterSession, clusterLabel, recordsOf } from '../provisioned/session/cluster-session.js';
import type { Confirm } from '../rollout/confirm-write-loss.js';
import type { DefinedCluster } from './context.js';
import { type DeploymentRecord, readDeployment } from './deployment-record.js';
import { recordDeployment } from './record-deployment.js';
import { deployedSession, recordedSession } from './sessions.js';

/** Returns an environment to the definition and the image that it ran before the last `apply`. The working tree plays no part. */
export async function rollBackDefined(
  cluster: DefinedCluster,
  opened: ClusterSession,
  confirm: Confirm,
): Promise<ExitCode> {
  const record = await requireRecord(opened);
  const { current, previous } = record;
  if (previous === null) {
    const because = `${clusterLabel(opened.config)} has no earlier definition to return to.`;
    throw CommandFailed.of('nothing-to-roll-back', 1, because);
  }
  const session = deployedSession(cluster, opened, { to: current, from: previous });
  const beforeApply = async (leased: ClusterSession): Promise<void> => {
    // The current release is applied only to open SSH for a stopped run.
    if (leased.release === session.release) return;
    await recordDeployment(leased, { ...record, direction: 'back' });
  };
  const code = await rollback({ ...session, beforeApply }, confirm, 'previous-release');
  if (code === 0)
    opened.say('the configuration file was not changed: revert it, or the next apply upgrades again');
  return code;
}

/** Replaces failed nodes with the definition that the environment runs. The working tree plays no part. */
export async function repairDefined(cluster: DefinedCluster, opened: ClusterSession): Promise<ExitCode> {
  const session = recordedSession(cluster, opened, await requireRecord(opened));
  // The record outlives `destroy` while the data does, and a repair must not bring the cluster back.
  if ((await readProvisioned(session)).stack === null) throw noCluster(session);
  return create(session);
}

async function requireRecord(session: ClusterSession): Promise<DeploymentRecord> {
  const record = await readDeployment(recordsOf(session));
  if (record === null) throw noCluster(session);
  return record;
}

function noCluster({ config, typed }: ClusterSession): CommandFailed {
  const because = `${clusterLabel(config)} does not exist, or was not created from a definition.`;
  return CommandFailed.of('no-cluster', 4, because, typed.other('apply'));
}
