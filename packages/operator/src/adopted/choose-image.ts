import { bootModeProblems, imageNamed, instancesFit, unfitFor } from '@moult/aws';
import type { Image, Plan, Progress } from '@moult/rolling-upgrade';
import { CommandFailed } from '@moult/service';
import { cautionLine } from '../render/plan-lines.js';
import type { Account } from './cluster/account.js';
import type { AdoptedCluster } from './cluster/record.js';

/** An image, and the version that members must report with it. */
export interface RolloutTarget {
  readonly image: Image;
  /** The service version in the image. Default: the version that the members run now. */
  readonly serviceVersion?: string;
}

/**
 * Finds an image by id, name or SSM parameter, and checks that every instance can boot it.
 * @throws {CommandFailed} with every incompatibility.
 */
export async function imageFor(
  { clients, say }: Account,
  cluster: AdoptedCluster,
  said: string,
): Promise<Image> {
  const [found, instances] = await Promise.all([
    imageNamed(clients, said),
    instancesFit(clients.ec2Reads, cluster),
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
 * The image and version that the nodes ran before the last upgrade, according to its journal.
 * @throws {CommandFailed} (4) if they are unknown, or differ between nodes.
 */
export function previousTarget({ plan }: Progress): Required<RolloutTarget> {
  const before = (plan?.moves ?? []).flatMap(({ was }) =>
    was?.image == null || was.version === undefined ? [] : [{ image: was.image, version: was.version }],
  );
  const [first] = before;
  if (plan === null || first === undefined)
    throw CommandFailed.of(
      'nothing-to-roll-back',
      4,
      'No upgrade is on record, so there is nothing to roll back.',
    );
  // A rollback cannot be rolled back, because that would reinstall the image that the operator rejected.
  if (plan.intent === 'rollback')
    throw CommandFailed.of('nothing-to-roll-back', 4, 'The last run was already a rollback.');
  const { image, version: serviceVersion } = first;
  const images = [...new Set(before.map((one) => one.image))];
  if (images.length > 1) {
    throw CommandFailed.of(
      'previous-images-differ',
      4,
      `Before the last upgrade the nodes ran different images: ${images.join(', ')}. Choose one for all nodes with upgrade --image.`,
    );
  }
  return toRollbackTarget(image, serviceVersion);
}

/** The target of a rollback. It restores root volumes, so the image itself may have been removed or revoked. */
export function toRollbackTarget(image: string, serviceVersion: string): Required<RolloutTarget> {
  return { image: { id: image, name: image, version: 'before', status: 'released' }, serviceVersion };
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
