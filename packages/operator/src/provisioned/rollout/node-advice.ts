import { type ClusterInstance, listClusterInstances, tagKeys, tagOf } from '@moult/aws/internal';
import type { ClusterDescription } from '@moult/cluster-stack/internal';
import { listProblems, type Observation } from '@moult/rolling-upgrade/internal';
import type { NextStep } from '@moult/service/internal';
import type { Differences, NodeAdvice, RepairAdvice } from '../../rollout/managed-cluster.js';
import { observeCurrentRun } from '../../state/current-run.js';
import { readDeployment } from '../../state/deployment-record.js';
import {
  clusterId,
  type MemberSession,
  readCurrentStackState,
  recordsOf,
} from '../session/cluster-session.js';
import { omitNewNodes } from '../session/resize-state.js';
import { adviseOnMembers } from './member-advice.js';

/** An instance of a node. A spare one does not have the node's volume. */
interface Placed {
  readonly id: string;
  readonly node: string;
  readonly release: string;
  readonly image: string;
  readonly isSpare: boolean;
}

/** The commands that bring all nodes to the release and image that Terraform has applied, and to the other one. */
interface Directions {
  /** Whether Terraform was last applied for a rollback. */
  readonly isBack: boolean;
  readonly isApplied: (instance: Placed) => boolean;
  readonly toApplied: NextStep;
  readonly toOther: NextStep;
}

/** Advises on a stack's nodes. The advice depends only on their state, and on the direction that Terraform was last applied in. */
export async function adviseOnNodes(
  session: MemberSession,
  stack: ClusterDescription,
  seen: Observation,
  listed?: readonly ClusterInstance[],
): Promise<NodeAdvice> {
  const repair = await adviseOnMembers(session, stack, seen);
  const instances = listed ?? (await listClusterInstances(session.clients.ec2Reads, clusterId(session)));
  const placed = placeInstances(omitNewNodes(stack), instances, seen);
  const [first] = placed;
  if (first === undefined) return { repair };
  if (placed.every((one) => isAlike(one, first))) {
    const rollback =
      first.release === stack.release ? undefined : await findOpenRollback(session, stack, placed);
    if (rollback !== undefined) return { repair, differences: rollback };
    const problems = describeSpares(placed);
    const next = session.hints.by(first.release, 'create');
    return problems.length === 0 ? { repair } : { repair, differences: { problems, next } };
  }
  const directions = await readDirections(session, stack, placed);
  return {
    repair: blameImage(repair, seen, placed, directions),
    differences: describeDifferences(placed, directions),
  };
}

/** A rollback stays the goal even if it has ended before any node kept the older release. */
async function findOpenRollback(
  session: MemberSession,
  stack: ClusterDescription,
  placed: readonly Placed[],
): Promise<Differences | undefined> {
  const { isBack, isApplied, toApplied } = await readDirections(session, stack, placed);
  if (!isBack || placed.some(isApplied)) return undefined;
  return { problems: ['The rollback has reached no node.', ...describeSpares(placed)], next: toApplied };
}

function isAlike(one: Placed, other: Placed): boolean {
  return one.release === other.release && one.image === other.image;
}

/** An instance counts as a spare only if its node's volume is attached to another one. */
function placeInstances(
  stack: ClusterDescription,
  instances: readonly ClusterInstance[],
  { cloud }: Observation,
): readonly Placed[] {
  return instances.flatMap(({ id, node = '', image, tags, state: listed }) => {
    const volume = stack.nodes.find(({ name }) => name === node)?.volumeId;
    const attachment = cloud.volumes.find((one) => one.id === volume)?.attachment;
    // Either listing may still show an instance that a run has just terminated.
    const states = [listed, cloud.instances.find((one) => one.id === id)?.state ?? 'terminated'];
    if (attachment?.kind !== 'attached' || states.includes('terminated') || states.includes('shutting-down'))
      return [];
    const release = tagOf(tags, tagKeys.release) ?? stack.release;
    return { id, node, release, image, isSpare: attachment.instance !== id };
  });
}

function describeSpares(placed: readonly Placed[]): readonly string[] {
  return placed.flatMap(({ id, node, isSpare }) => (isSpare ? `${node} has the spare instance ${id}.` : []));
}

/** If only spare instances differ, the command keeps the nodes as they are, unless that would undo a rollback. */
function describeDifferences(placed: readonly Placed[], directions: Directions): Differences {
  const serving = placed.filter(({ isSpare }) => !isSpare);
  const groups = Map.groupBy(serving, ({ release, image }) => `${release} (${image})`);
  const runs = [...groups].map(
    ([what, all]) =>
      `${what} on ${all
        .map(({ node }) => node)
        .toSorted()
        .join(', ')}`,
  );
  return {
    problems: [
      ...(groups.size > 1 ? [`The nodes differ: ${runs.join('; ')}.`] : []),
      ...describeSpares(placed),
    ],
    next:
      groups.size > 1 || directions.isBack || serving.some(directions.isApplied)
        ? directions.toApplied
        : directions.toOther,
  };
}

/**
 * A new machine would have the same image. So if the only member on the applied image fails, the nodes return to the other one. Safety rule:
 * a rollback is undone only if its image cannot read the data, or fails on a second machine, because the newer release may be bad.
 */
function blameImage(
  repair: RepairAdvice,
  { service }: Observation,
  placed: readonly Placed[],
  directions: Directions,
): RepairAdvice {
  const serving = placed.filter(({ isSpare }) => !isSpare);
  const failing = serving.find(({ node }) => repair.out.join() === node);
  if (failing === undefined || !directions.isApplied(failing) || repair.cure === 'in-place') return repair;
  if (serving.some((one) => one !== failing && one.image === failing.image)) return repair;
  const kinds = service.members
    .filter(({ node }) => node === failing.node)
    .flatMap((one) => listProblems(one).map(({ kind }) => kind));
  const problems = [`${failing.node} fails on ${failing.image}, which no healthy member runs.`];
  const { trial, ...findings } = repair;
  const otherImage = { problems, next: directions.toOther };
  const blaming = directions.isBack
    ? ['wrong-version']
    : ['bad-setting', 'crashing', 'unknown', 'wrong-version'];
  if (kinds.some((kind) => blaming.includes(kind)))
    return { ...findings, ...otherImage, cure: 'new-instance', comesFirst: true };
  return trial === undefined ? repair : { ...repair, afterTrial: otherImage };
}

/** The stack is read again, because that of a repair has the release of the repaired nodes. */
async function readDirections(
  session: MemberSession,
  known: ClusterDescription,
  placed: readonly Placed[],
): Promise<Directions> {
  const [state, record] = await Promise.all([
    readCurrentStackState(session),
    readDeployment(recordsOf(session)),
  ]);
  const { release: applied, imageId } = state?.description ?? known;
  const other = placed.find(({ release }) => release !== applied)?.release ?? applied;
  const isBack =
    record === null ? await isReleaseRolledBack(session, applied, other) : record.direction === 'back';
  const newer = isBack ? other : applied;
  const [upgrade, rollback] = [session.hints.by(newer, 'upgrade'), session.hints.by(newer, 'rollback')];
  return {
    isBack,
    isApplied: ({ release, image }) => release === applied && image === imageId,
    toApplied: isBack ? rollback : upgrade,
    toOther: isBack ? upgrade : rollback,
  };
}

/** Whether the applied one of two ready-made releases is the older. Two images of one release differ by the last run. */
async function isReleaseRolledBack(session: MemberSession, applied: string, other: string): Promise<boolean> {
  if (applied === other)
    return (await observeCurrentRun(recordsOf(session))).pointer.record?.intent === 'rollback';
  const { name, previous } = session.release;
  return name === applied ? previous?.name !== other : previous?.name === applied;
}
