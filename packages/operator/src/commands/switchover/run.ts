import { gather } from '@moult/rolling-upgrade';
import { listStalledNodes, type StalledNode } from '@moult/rolling-upgrade/internal';
import { loadRecordedService } from '../../adopted/cluster/services.js';
import { readManagedAdopted } from '../../adopted/managed-adopted.js';
import { observeAdopted } from '../../adopted/observe-adopted.js';
import { openAdopted } from '../../adopted/open-adopted.js';
import { nodesOf } from '../../provisioned/engine/release-of.js';
import { openObservedCluster } from '../../provisioned/rollout/open-run.js';
import { openSsh } from '../../provisioned/rollout/open-ssh.js';
import { requireLogins, restartUses } from '../../provisioned/rollout/rejected-logins.js';
import { emptyObservation } from '../../rollout/members.js';
import { observeUntilHealthy } from '../../rollout/observe-until-healthy.js';
import { leaveStalledLeader } from '../../rollout/switchover/leave-stalled-leader.js';
import { type LeaderChange, switchOver, validateSwitchover } from '../../rollout/switchover/switch-over.js';
import type { CommandRequest } from './index.js';
import type { OpenAdopted, OpenProvisioned } from '../command.js';
import { type CommandSession, runnerOf } from '../../provisioned/session/cluster-session.js';
import { readRunningStack } from '../../backup/cluster-state.js';

/** Moves the leader of a cluster that Moult created. */
export async function runProvisioned(
  { session, confirm }: OpenProvisioned<CommandSession>,
  { node }: CommandRequest,
): Promise<LeaderChange> {
  const { service } = session.release;
  const stack = await readRunningStack(session);
  const nodes = nodesOf(stack);
  const names = nodes.map(({ name }) => name);
  validateSwitchover(service, names, node);
  await openSsh(session);
  await using opened = await openObservedCluster(session, stack);
  const ports = opened.observationPorts;
  const target = { cluster: stack.cluster, nodes };
  const switching = {
    service,
    runner: runnerOf(session),
    scope: session.operations,
    connection: opened.reach,
    clock: ports.clock,
    observe: async () => (await observeUntilHealthy(ports, target)).service,
  };
  // The instances are asked before the members, because a query of a stalled member takes until its deadline.
  const driver = { look: () => Promise.resolve(emptyObservation) };
  const readStalls = async (): Promise<readonly StalledNode[]> =>
    listStalledNodes(await gather({ ...ports, driver }, target));
  const failover = await leaveStalledLeader(switching, readStalls, node);
  if (failover !== null) return failover;
  // The former leader may restart, and must then log in to the new one.
  await requireLogins(session, stack, restartUses);
  return await switchOver(switching, { node, confirm });
}

/** Moves the leader of an adopted cluster. */
export async function runAdopted(
  { account, cluster, confirm }: OpenAdopted,
  { node, acceptLoss }: CommandRequest,
): Promise<LeaderChange> {
  const connect = (): ReturnType<typeof openAdopted> => openAdopted(account, cluster);
  const managed = await readManagedAdopted({ account, cluster }, connect, { acceptLoss });
  const { scope, runner } = managed.forCommand('switchover');
  const service = await loadRecordedService(account.services, cluster);
  const names = cluster.nodes.map(({ name }) => name);
  validateSwitchover(service, names, node);
  await using opened = await connect();
  return await switchOver(
    {
      service,
      runner,
      scope,
      connection: opened.connection,
      clock: opened.observationPorts.clock,
      observe: async () => (await observeAdopted({ account, cluster, opened })).service,
    },
    { node, confirm },
  );
}
