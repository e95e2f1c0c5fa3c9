import { listClusterInstances } from '@moult/aws/internal';
import type { ClusterDescription } from '@moult/cluster-stack/internal';
import type { Observation } from '@moult/rolling-upgrade/internal';
import { CommandFailed } from '@moult/service';
import { createNoClusterRefusal } from '../../locate/recorded-sessions.js';
import { readProvisioned } from '../../provisioned/rollout/provisioned-cluster.js';
import { repairTarget } from '../../provisioned/rollout/repair-target.js';
import { observeStack } from '../../provisioned/rollout/stack-target.js';
import { clusterId, type ClusterSession, recordsOf } from '../../provisioned/session/cluster-session.js';
import { isLockedOut } from '../../provisioned/stack/choose-spec.js';
import { restoreSecrets } from '../../provisioned/stack/ensure-secrets.js';
import { holdServiceAddresses } from '../../provisioned/stack/hold-addresses.js';
import { planRollout } from '../../rollout/plan-rollout.js';
import { startRun } from '../../rollout/run-rollout.js';
import type { ObservedRun } from '../../state/current-run.js';
import { openLease } from '../../state/lease.js';
import { judgeAutomaticRepair } from './judge-automatic-repair.js';

/**
 * Replaces one node whose instance is gone. It never resumes a run, applies Terraform or rebuilds data.
 * @throws {CommandFailed} (4) if a node lacks a running instance, and a person must decide about it.
 */
export async function repairAutomatically(given: ClusterSession): Promise<void> {
  const read = await readProvisioned(given);
  const { stack, last } = read;
  if (stack === null) throw createNoClusterRefusal(given);
  // A timer calls this every few minutes, so the usual case opens no SSH session.
  if (await hasAllInstances(given, stack)) {
    given.say('nothing to repair: every node has a running instance');
    return;
  }
  const cluster = read.forCommand('repair-auto');
  const session = { ...given, operations: cluster.scope };
  const holder = await openLease(recordsOf(session), () => session.now().getTime()).holder();
  if (holder !== null) throw createDecline(session, `${holder} is changing the cluster.`);
  await session.login();
  if (await isLockedOut(session, stack)) throw createDecline(session, 'SSH is not open to this machine.');
  const { node, seen } = await requireGoneNode(session, stack, last);
  await restoreSecrets(session, stack);
  const only = { nodes: [node], rebuild: false };
  const target = await repairTarget(session, stack, { last, only, observed: seen });
  const planned = await planRollout(target, { intent: 'heal', last, only });
  if (planned.kind !== 'planned') throw new Error('the plan does not include the requested node');
  await holdServiceAddresses(session.clients.ec2Reads, stack, session.hints);
  // Safety rule: the conditions must still hold under the lease.
  const recheck = async (): Promise<void> => {
    if ((await requireGoneNode(session, stack, last)).node !== node)
      throw createDecline(session, 'The cluster has changed meanwhile.');
  };
  return startRun(cluster, { target, planned, last, recheck });
}

async function hasAllInstances(session: ClusterSession, { nodes }: ClusterDescription): Promise<boolean> {
  const instances = await listClusterInstances(session.clients.ec2Reads, clusterId(session));
  return nodes.every(({ name }) => instances.some(({ node, state }) => node === name && state === 'running'));
}

async function requireGoneNode(
  session: ClusterSession,
  stack: ClusterDescription,
  last: ObservedRun,
): Promise<{ readonly node: string; readonly seen: Observation }> {
  const seen = await observeStack(session, stack);
  const repair = judgeAutomaticRepair(stack, seen, last.pointer.record);
  if (repair.kind === 'declined') throw createDecline(session, repair.because);
  return { node: repair.node, seen };
}

function createDecline({ hints }: ClusterSession, because: string): CommandFailed {
  return CommandFailed.of('repair-declined', 4, [because, 'No node was changed.'], hints.other('status'));
}
