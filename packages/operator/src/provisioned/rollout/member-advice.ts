import type { ClusterDescription } from '@moult/cluster-stack/internal';
import { diagnose } from '@moult/rolling-upgrade';
import { defaultSettings, listProblems, type Observation } from '@moult/rolling-upgrade/internal';
import type { RepairAdvice } from '../../rollout/managed-cluster.js';
import { observeCurrentRun } from '../../state/current-run.js';
import { isCleanupRecorded } from '../../state/records.js';
import { nodesOf } from '../engine/release-of.js';
import { type MemberSession, recordsOf } from '../session/cluster-session.js';
import { omitNewNodes } from '../session/resize-state.js';
import { addInitialSize } from './lost-replicas.js';
import { repairAdvice } from './repair-advice.js';

/** The next repair of a stack's members. The evidence also covers the nodes that a resize is adding, because its run waits for them. */
export async function adviseOnMembers(
  session: MemberSession,
  stack: ClusterDescription,
  seen: Observation,
): Promise<RepairAdvice> {
  const { failed, unlisted = [] } = diagnose({ nodes: nodesOf(stack), settings: defaultSettings }, seen);
  const silentInstances = listSilentInstances(seen);
  const stoppedInstances = seen.cloud.instances.flatMap(({ id, state }) => (state === 'stopped' ? id : []));
  const usual = repairAdvice(
    session,
    await addInitialSize(session, omitRemovedNodes(omitNewNodes(stack), unlisted)),
    seen,
  );
  const last = stack.nodes.at(-1)?.name ?? '';
  const isOnlyVoteMissing =
    usual.out.join() === last && unlisted.includes(last) && usual.unreachable === undefined;
  return {
    ...(isOnlyVoteMissing && (await wasLeftByResize(session, last)) ? adviseNewVote(session, last) : usual),
    // A member that is configured without a vote may be healthy.
    out: usual.out.filter((node) => !isHealthy(seen, node)),
    ...(stoppedInstances.length > 0 && { stoppedInstances }),
    ...(failed && { failed }),
    ...(silentInstances.length > 0 && { silentInstances }),
  };
}

/** The stack without the nodes that an unfinished resize has removed. */
function omitRemovedNodes(stack: ClusterDescription, unlisted: readonly string[]): ClusterDescription {
  const kept = stack.resize?.to ?? Infinity;
  return { ...stack, nodes: stack.nodes.filter(({ name }, at) => at < kept || !unlisted.includes(name)) };
}

function isHealthy({ service }: Observation, name: string): boolean {
  return service.members.some((member) => member.node === name && listProblems(member).length === 0);
}

function listSilentInstances({ cloud, guests }: Observation): readonly string[] {
  const silent = guests.flatMap(({ instance, answer }) => (answer.kind === 'silent' ? instance : []));
  return cloud.instances.flatMap(({ id, state }) => (state === 'running' && silent.includes(id) ? id : []));
}

/**
 * Whether the abort of a resize has left a node out, because it could neither promote nor remove it without a quorum. Safety rule: a
 * service may also drop a failed member, which returns with its own data.
 */
async function wasLeftByResize(session: MemberSession, node: string): Promise<boolean> {
  const records = recordsOf(session);
  if (session.release.service.rebuild === undefined || !(await isCleanupRecorded(records))) return false;
  const { plan, phase } = (await observeCurrentRun(records)).progress;
  // The repair of the quorum has not waited for that node.
  if (plan?.resize === undefined) return plan?.excused?.includes(node) === true;
  return phase.kind === 'finished' && phase.left.includes(node);
}

/** On a new machine, the member would still have no vote. */
function adviseNewVote({ hints }: MemberSession, node: string): RepairAdvice {
  return {
    out: [node],
    problems: [
      `An aborted resize has left ${node} without a vote. A rebuild adds it again, and keeps a snapshot of its volume.`,
    ],
    next: hints.other('replace', `${node} --rebuild`),
    cure: 'new-data',
    comesFirst: true,
  };
}
