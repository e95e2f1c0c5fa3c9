import { discardStagedSnapshot, type RestoreEntry, SourceVolumes, stagingPath } from '@moult/aws/internal';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import { openForObservation, SshPools } from '../provisioned/engine/open-cluster.js';
import { buildConnectionTarget } from '../provisioned/rollout/open-run.js';
import { clusterId, readCurrentStackState } from '../provisioned/session/cluster-session.js';
import type { LeasedSession } from '../provisioned/stack/with-cluster-lease.js';
import { type Member, type PooledTarget, listRunningMembers, scriptTarget, stepMs } from './members.js';

/** Removes the temporary volumes of an abandoned restore, and its copies on the data volumes. `entry` is the stage that it had reached. */
export async function removeRestoreLeftovers(leased: LeasedSession, entry: RestoreEntry): Promise<void> {
  const { session } = leased;
  // The volumes go first, which ends a copy that a killed restore has left running.
  await new SourceVolumes(session.clients.ec2, clusterId(session)).removeAll();
  if (entry.recovery !== undefined || !['prepare', 'stop', 'load'].includes(entry.stage)) return;
  const stack = (await readCurrentStackState(session))?.description ?? null;
  if (stack === null) return;
  await using sshPools = new SshPools(session.sshPools);
  const target = { ...(await buildConnectionTarget(session, stack)), sshPools };
  await using opened = openForObservation(target);
  await discardCopies(leased, target, await listRunningMembers(opened.observationPorts, stack));
}

/** Removes the backup's copies from the data volumes, also after a first interrupt. It warns about each node where that fails. */
export async function discardCopies(
  leased: LeasedSession,
  target: PooledTarget,
  members: readonly Member[],
): Promise<void> {
  const { session, signals } = leased;
  const patient = { ...leased, signals: { ...signals, leave: signals.stop } };
  const discard = async (node: string): Promise<void> => {
    const member = members.find(({ name }) => name === node);
    if (member === undefined) throw new Error('it has no running instance');
    await discardStagedSnapshot(scriptTarget(patient, target, member, stepMs(0)));
  };
  await Promise.all(
    target.description.nodes.map(({ name }) =>
      discard(name).catch((error: unknown) =>
        session.say(
          `warning: ${stagingPath} may remain on ${name}, and can be deleted: ${errorMessage(error)}`,
        ),
      ),
    ),
  );
}
