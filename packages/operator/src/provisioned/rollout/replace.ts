import type { ClusterDescription } from '@moult/cluster-stack/internal';
import type { Observation, Selection } from '@moult/rolling-upgrade/internal';
import { CommandFailed, requireCapability } from '@moult/service';
import type { Confirm } from '../../rollout/confirm-write-loss.js';
import type { PlannedRollout, RolloutRequest } from '../../rollout/managed-cluster.js';
import { decideAction } from '../../rollout/admit-action.js';
import { knownNodes } from '../../rollout/known-nodes.js';
import { planRollout } from '../../rollout/plan-rollout.js';
import { resumeRun, startRun } from '../../rollout/run-rollout.js';
import { describeLosses } from '../../rollout/state-at-risk.js';
import { addRebuildLosses, findRebuildLosses, type RebuildLosses } from './only-copies.js';
import { readProvisioned } from './provisioned-cluster.js';
import { reapplyStack, repairTarget } from './repair-target.js';
import { observeStack } from './stack-target.js';
import type { ClusterSession } from '../session/cluster-session.js';
import { isLockedOut } from '../stack/choose-spec.js';
import { restoreSecrets } from '../stack/ensure-secrets.js';
import { holdServiceAddresses } from '../stack/hold-addresses.js';

/**
 * Gives the named nodes a new instance, and changes no other node. One that has lost its data is rebuilt from the others, after
 * confirmation. It resumes an interrupted repair.
 */
export async function replace(given: ClusterSession, asked: Selection, confirm: Confirm): Promise<void> {
  await given.login();
  const read = await readProvisioned(given);
  const action = await decideAction('replace', read);
  const cluster = { ...action.cluster, stack: read.stack };
  const session = { ...given, operations: cluster.scope };
  if (cluster.stack === null) throw new Error('the stack is no longer in the Terraform state');
  const only = { ...asked, nodes: knownNodes(asked.nodes, cluster.stack) };
  const moves = cluster.last.progress.plan?.moves ?? [];
  if (action.kind === 'resume') {
    if (only.nodes.every((name) => moves.some(({ node }) => node === name)))
      return resumeRun(cluster, action.record);
    const because = `A repair of ${moves.map(({ node }) => node).join(', ')} is unfinished. Resume it, or abort it first.`;
    throw CommandFailed.of('under-way', 4, because, session.hints.other('status'));
  }
  const isLocked = await isLockedOut(session, cluster.stack);
  const stack = isLocked ? await reapplyStack(session, cluster.stack, only) : cluster.stack;
  await restoreSecrets(session, stack);
  const seen = await observeStack(session, stack);
  const losses = await findRebuildLosses(session, stack, { only, seen });
  const request: RolloutRequest = {
    intent: 'heal',
    last: cluster.last,
    only,
    acceptedLosses: session.acceptedLosses,
    // Data that may be lost may also be unavailable. The plan is refused unless all of these losses are accepted.
    acceptedDowntime: [
      ...(session.acceptedDowntime ?? []),
      ...losses.atRisk.flatMap(({ name, isUnlisted }) => (isUnlisted ? [] : name)),
    ],
  };
  const plan = async (on: ClusterDescription, observed: Observation) => {
    const target = await repairTarget(session, on, {
      last: cluster.last,
      only,
      observed: addRebuildLosses(observed, losses),
    });
    return { target, planned: await planRollout(target, request) };
  };
  const blank = blankVolumes(stack, seen, only);
  const expected = { ...seen, cloud: { ...seen.cloud, volumes: [...seen.cloud.volumes, ...blank] } };
  const first = await plan(stack, expected);
  await confirmRebuild(session, first.planned, confirm, losses);
  // Terraform creates a blank volume in place of a missing one.
  const ready = blank.length === 0 ? stack : await reapplyStack(session, stack, only);
  await holdServiceAddresses(session.clients.ec2Reads, ready, session.hints);
  const { target, planned } =
    blank.length === 0 ? first : await plan(ready, await observeStack(session, ready));
  if (planned.kind !== 'planned') throw new Error('the plan does not include the requested nodes');
  if (rebuiltBy(planned).some((node) => !rebuiltBy(first.planned).includes(node)))
    await confirmRebuild(session, planned, confirm, losses);
  return startRun(cluster, { target, planned, last: cluster.last });
}

/**
 * Simulates the blank volumes that Terraform will create for the named nodes, so that the repair can be planned before Terraform runs. Each
 * has the id of the missing volume.
 */
function blankVolumes(
  { nodes }: ClusterDescription,
  { cloud }: Observation,
  only: Selection,
): Observation['cloud']['volumes'] {
  return nodes
    .filter(
      ({ name, volumeId }) => only.nodes.includes(name) && !cloud.volumes.some(({ id }) => id === volumeId),
    )
    .map(({ volumeId: id, zone }) => ({ id, zone, attachment: { kind: 'free' }, history: 'blank' }));
}

function rebuiltBy(planned: PlannedRollout): readonly string[] {
  const moves = planned.kind === 'planned' ? planned.plan.moves : [];
  return moves.flatMap(({ node, rebuild }) => (rebuild === true ? [node] : []));
}

/** Safety rule: a member's data is discarded only if the service can rebuild it, and after confirmation. */
export async function confirmRebuild(
  { release: { service }, hints }: Pick<ClusterSession, 'release' | 'hints'>,
  planned: PlannedRollout,
  confirm: Confirm,
  { atRisk, alreadyLost }: RebuildLosses,
): Promise<void> {
  const nodes = rebuiltBy(planned);
  if (planned.kind !== 'planned' || nodes.length === 0) return;
  const { needs } = requireCapability(service, 'rebuild');
  const { excused = [], moves } = planned.plan;
  const out = moves.flatMap(({ node, place }) => (place === 'unhealthy' && node !== nodes[0] ? [node] : []));
  if (needs === 'all' && excused.length + out.length > 0) {
    const because = `${service.name} accepts a new member only while all others are healthy. Repair the unhealthy nodes first: ${[...excused, ...out].join(', ')}.`;
    throw CommandFailed.of('other-node-out', 4, because, hints.other('status'));
  }
  const question = `Discard the data of ${nodes.join(', ')}, and copy it from the other members? A snapshot of the volume is kept.`;
  // The plan is printed only after the confirmation.
  const warnings = [...describeLosses(atRisk), ...alreadyLost, service.lostSettings?.rebuild ?? []].flat();
  if (!(await confirm([...warnings, question].join(' '))))
    throw CommandFailed.of('declined', 1, 'The confirmation was declined: no node was changed.');
}
