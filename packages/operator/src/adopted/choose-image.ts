import { bootModeProblems, findNamedImage, readInstanceRequirements, unfitFor } from '@moult/aws/internal';
import type { Image, NodeTarget, Plan, Progress } from '@moult/rolling-upgrade/internal';
import { CommandFailed } from '@moult/service';
import { cautionLine } from '../messages/plan-lines.js';
import type { Account } from './cluster/account.js';
import type { AdoptedCluster } from './cluster/record.js';
import { requireUpgradable } from './strategies.js';

/** An image, and the version that members must report with it. */
export interface RolloutTarget {
  readonly image: Image;
  /** The service version in the image. Default: the version that the members run now. */
  readonly serviceVersion?: string;
  /** In a rollback: the nodes with a target of their own. */
  readonly nodeTargets?: readonly NodeTarget[];
}

/**
 * Finds an image by id, name or SSM parameter, and checks that the cluster can be upgraded and that every instance can boot it.
 * @throws {CommandFailed} with every incompatibility.
 */
export async function chooseAdoptedImage(
  account: Account,
  cluster: AdoptedCluster,
  said: string,
): Promise<Image> {
  const { clients, say } = account;
  requireUpgradable(account, cluster);
  const [found, instances] = await Promise.all([
    findNamedImage(clients, said),
    readInstanceRequirements(clients.ec2Reads, cluster),
  ]);
  if (found.kind === 'none') throw CommandFailed.of('image-not-found', 1, found.because);
  const boot = await bootModeProblems(clients.ec2Reads, found, instances);
  const unfit = [
    ...unfitFor(found, instances),
    ...boot.flatMap(({ kind, says }) => (kind === 'unsupported' ? [says] : [])),
  ];
  if (unfit.length > 0) throw CommandFailed.of('image-incompatible', 4, unfit);
  for (const { says } of boot) say(cautionLine(says));
  return found.image;
}

/**
 * The images and versions that the nodes ran before the last upgrade, according to its journal. The common target has the oldest version,
 * because the service's downgrade rules are applied to it.
 * @throws {CommandFailed} (4) if they are unknown.
 */
export function previousTarget({ plan, phase }: Progress): Required<RolloutTarget> {
  if (plan?.intent === 'rollback') {
    if (phase.kind === 'finished' && phase.outcome === 'aborted')
      return toRollbackTarget(plan.image.id, plan.serviceVersion, plan.nodeTargets);
    // A rollback cannot be rolled back, because that would reinstall the image that the operator rejected.
    throw CommandFailed.of('nothing-to-roll-back', 4, 'The last run was already a rollback.');
  }
  const before = listPreviousTargets(listUndoableMoves(plan));
  const [common] = before;
  if (plan === null || common === undefined)
    throw CommandFailed.of(
      'nothing-to-roll-back',
      4,
      'No upgrade is on record, so there is nothing to roll back.',
    );
  const { image, serviceVersion } = common;
  // An image that only unhealthy nodes ran may be faulty, so it is a target only if every node can return to it.
  if (plan.moves.every(({ place }) => place === 'unhealthy')) return toRollbackTarget(image, serviceVersion);
  const targets = plan.nodes.map(
    ({ name }) => before.find(({ node }) => node === name) ?? chooseFallback(plan, { ...common, node: name }),
  );
  const others = targets.filter((one) => one.image !== image || one.serviceVersion !== serviceVersion);
  return toRollbackTarget(image, serviceVersion, others);
}

/**
 * The moves that replaced a root volume.
 * @throws {CommandFailed} (4) after a script, or a replacement through a group.
 */
function listUndoableMoves(plan: Plan | null): Plan['moves'] {
  if (plan?.inPlace?.script !== undefined)
    throw CommandFailed.of(
      'nothing-to-roll-back',
      4,
      'The last run changed the nodes with a script, which only another script can undo.',
    );
  if (plan?.strategy === 'group')
    throw CommandFailed.of('nothing-to-roll-back', 4, [
      'The last run replaced members through their Auto Scaling group, so no old root volume remains. While it is unfinished, abort keeps the current member.',
      'To go back, revert the launch template or launch configuration of the group, and upgrade to it.',
    ]);
  return plan === null || plan.strategy === 'restart' ? [] : plan.moves;
}

/** Oldest version first. Safety rule: the image of a node that was unhealthy counts only if no other is known, because it may be faulty. */
function listPreviousTargets(moves: Plan['moves']): readonly NodeTarget[] {
  const healthy = moves.filter(({ place }) => place !== 'unhealthy');
  return (healthy.length > 0 ? healthy : moves)
    .flatMap(({ node, was }) =>
      was?.image == null || was.version === undefined
        ? []
        : [{ node, image: was.image, serviceVersion: was.version }],
    )
    .sort((one, other) => one.serviceVersion.localeCompare(other.serviceVersion, 'en', { numeric: true }));
}

/** A node that was unhealthy or skipped returns to the common image if it has run it. Otherwise it stays on the upgrade's image. */
function chooseFallback({ moves, roots = [], image, serviceVersion }: Plan, common: NodeTarget): NodeTarget {
  const ran = [...roots, ...moves.map(({ node, was }) => ({ node, image: was?.image }))];
  const hasRunIt = ran.some((one) => one.node === common.node && one.image === common.image);
  return hasRunIt ? common : { node: common.node, image: image.id, serviceVersion };
}

/** The target of a rollback. It restores root volumes, so the image itself may have been removed or revoked. */
export function toRollbackTarget(
  image: string,
  serviceVersion: string,
  nodeTargets: readonly NodeTarget[] = [],
): Required<RolloutTarget> {
  return {
    image: { id: image, name: image, version: 'before', status: 'released' },
    serviceVersion,
    nodeTargets,
  };
}

/**
 * Refuses to roll back a node that no upgrade has touched: it would get a fresh root volume without its files, and its user data would run again.
 * @throws {CommandFailed} (4) that names such nodes.
 */
export function refuseWithoutOldRoot({ moves, image }: Pick<Plan, 'image' | 'moves'>): void {
  const nodes = moves.flatMap(({ node, was }) => (was?.snapshot === undefined ? [node] : []));
  if (nodes.length === 0) return;
  throw CommandFailed.of(
    'previous-root-missing',
    4,
    `Cannot roll back ${nodes.join(', ')}: the previous root volume has no snapshot. Fix that first, or reinstall the image on all nodes: upgrade --image ${image.id}.`,
  );
}
