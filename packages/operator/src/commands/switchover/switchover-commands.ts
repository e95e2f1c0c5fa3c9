import { CommandFailed } from '@moult/service';
import { type AdoptedSession, observeAdopted } from '../../adopted/adopted-target.js';
import { loadRecordedService } from '../../adopted/cluster/services.js';
import { type AdoptedOptions, readManagedAdopted } from '../../adopted/managed-adopted.js';
import { openAdopted } from '../../adopted/open-adopted.js';
import { admitCommand } from '../../state/with-operation.js';
import { nodesOf } from '../../provisioned/engine/release-of.js';
import { openObservedCluster } from '../../provisioned/rollout/open-run.js';
import { openSsh } from '../../provisioned/rollout/open-ssh.js';
import { readProvisioned } from '../../provisioned/rollout/provisioned-cluster.js';
import { requireLogins, restartUses } from '../../provisioned/rollout/rejected-logins.js';
import { admitSession } from '../../provisioned/session/admit-session.js';
import type { ClusterSession } from '../../provisioned/session/cluster-session.js';
import { assignCluster } from '../../rollout/admit-action.js';
import { observeUntilHealthy } from '../../rollout/observe-until-healthy.js';
import {
  type LeaderChange,
  switchOver,
  type SwitchoverRequest,
  validateSwitchover,
} from '../../rollout/switchover/switch-over.js';

/** Moves the leader of a cluster that Moult created. */
export async function switchOverProvisioned(
  given: ClusterSession,
  request: SwitchoverRequest,
): Promise<LeaderChange> {
  const session = await admitSession(given, 'switchover');
  const { service } = session.release;
  const { stack, situation, runner } = await readProvisioned(session);
  if (stack === null || situation.kind === 'no-machines') {
    const because = `No cluster runs in ${session.config.environment}.`;
    throw CommandFailed.of('no-cluster', 4, because, session.hints.other('status'));
  }
  const nodes = nodesOf(stack);
  const names = nodes.map(({ name }) => name);
  validateSwitchover(service, names, request.node);
  await openSsh(session);
  // The former leader may restart, and must then log in to the new one.
  await requireLogins(session, stack, restartUses);
  await using opened = await openObservedCluster(session, stack);
  return await switchOver(
    {
      service,
      runner,
      scope: session.operations,
      connection: opened.reach,
      clock: opened.observationPorts.clock,
      observe: async () =>
        (await observeUntilHealthy(opened.observationPorts, { cluster: stack.cluster, nodes })).service,
    },
    request,
  );
}

/** Moves the leader of an adopted cluster. */
export async function switchOverAdopted(
  { account, cluster }: Omit<AdoptedSession, 'opened'>,
  request: SwitchoverRequest & Pick<AdoptedOptions, 'acceptLoss'>,
): Promise<LeaderChange> {
  const connect = (): ReturnType<typeof openAdopted> => openAdopted(account, cluster);
  const { scope, runner, last } = assignCluster(
    await readManagedAdopted({ account, cluster }, connect, { acceptLoss: request.acceptLoss }),
    'switchover',
  );
  await admitCommand(scope, { last });
  const service = await loadRecordedService(account.services, cluster);
  const names = cluster.nodes.map(({ name }) => name);
  validateSwitchover(service, names, request.node);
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
    request,
  );
}
