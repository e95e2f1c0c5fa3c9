import { S3Pins } from '@moult/aws';
import { listRootTasks } from '@moult/aws/internal';
import { knownRoots } from '@moult/rolling-upgrade';
import type { KnownRoot, Progress } from '@moult/rolling-upgrade/internal';
import { CommandFailed } from '@moult/service';
import { cautionLine } from '../messages/plan-lines.js';
import { previousTarget, type RolloutTarget, toRollbackTarget } from './choose-image.js';
import type { Account } from './cluster/account.js';
import { type AdoptedCluster, adoptedPlace } from './cluster/record.js';
import {
  readAllRoots,
  readRootHistory,
  type RememberedRoot,
  type RootHistory,
  writeRootHistory,
} from './cluster/root-history.js';
import { listUpgradeSnapshots } from './old-snapshots.js';
import type { ClusterSurvey } from './survey/survey-cluster.js';

/** Stores what the journal knows about the root volumes, before a release deletes it or a restart supersedes it. Without a run, the stored history is still current. */
export async function rememberRoots(
  account: Account,
  cluster: AdoptedCluster,
  progress: Progress,
): Promise<void> {
  if (progress.plan === null) return;
  const pins = openPins(account, cluster.name);
  const roots: RememberedRoot[] = [];
  for (const { name, instance, volume: dataVolume } of cluster.nodes) {
    for (const root of knownRoots(progress).filter(({ node }) => node === name))
      roots.push({ ...root, instance, dataVolume, hostKeys: (await pins.keysOf(root.volume)) ?? [] });
  }
  const previous = usesHistory(progress)
    ? (await readRootHistory(account, cluster.name)).previous
    : findPrevious(progress);
  await writeRootHistory(account, cluster.name, { version: 1, roots, previous });
}

/** Whether the stored history has the target of a rollback: if no run is on record, or the last one has left the nodes as they were. */
function usesHistory({ plan }: Progress): boolean {
  return plan === null || (plan.strategy === 'restart' && plan.inPlace?.script === undefined);
}

function findPrevious(progress: Progress): RootHistory['previous'] {
  // Only the journal shows which version has written to the data of a node that was left out.
  if (progress.phase.kind !== 'finished' || progress.phase.left.length > 0) return undefined;
  try {
    const { image, serviceVersion, nodeTargets } = previousTarget(progress);
    return { image: image.id, serviceVersion, nodeTargets };
  } catch (error) {
    if (error instanceof CommandFailed) return undefined;
    throw error;
  }
}

/**
 * Passes the remembered root volumes on to a new adoption. Safety rule: a node can return to an old root volume only if its instance, root
 * volume and data volume are those that Moult left, and the snapshot still exists.
 */
export async function inheritRoots(
  account: Account,
  cluster: AdoptedCluster,
  { instances }: Pick<ClusterSurvey, 'instances'>,
): Promise<void> {
  const { roots: readable, errors } = await readAllRoots(account);
  if (readable.length === 0 && errors.length === 0) return;
  const own = await readRootHistory(account, cluster.name);
  const all = [...own.roots, ...readable];
  const snapshots = own.roots.length === 0 ? [] : await listUpgradeSnapshots(account, cluster);
  const roots = cluster.nodes.flatMap(
    ({ name: node, instance, volume: dataVolume }): readonly RememberedRoot[] => {
      const attached = instances.find(({ id }) => id === instance)?.root;
      const current = all.find(({ volume, image }) => volume === attached && image !== null);
      if (current === undefined) return [];
      const { volume, image, hostKeys } = current;
      const older = own.roots
        .filter((one) => one.instance === instance && one.dataVolume === dataVolume && one.volume !== volume)
        .filter(({ snapshot }) => snapshots.some(({ id }) => id === snapshot));
      return [
        { node, instance, dataVolume, volume, image, hostKeys },
        ...older.map((one) => ({ ...one, node })),
      ];
    },
  );
  const unknown = cluster.nodes.filter(({ name }) => !roots.some(({ node }) => node === name));
  await requireOriginalRoots(account, unknown, errors);
  const restorable = roots.filter(({ snapshot }) => snapshot !== undefined);
  const pins = openPins(account, cluster.name);
  for (const { volume, hostKeys } of restorable) if (hostKeys.length > 0) await pins.pin(volume, hostKeys);
  const previous = restorable.length === 0 ? undefined : own.previous;
  await writeRootHistory(account, cluster.name, { version: 1, roots, previous });
}

/** Safety rule: an unreadable history is ignored only for nodes whose root volume was never replaced, because EC2 knows their image. */
async function requireOriginalRoots(
  { clients, say }: Account,
  nodes: AdoptedCluster['nodes'],
  errors: readonly string[],
): Promise<void> {
  if (errors.length === 0) return;
  const ids = nodes.map(({ instance }) => instance);
  const [task] = ids.length === 0 ? [] : await listRootTasks(clients.ec2Reads, ids);
  if (task !== undefined)
    throw CommandFailed.of('previous-root-missing', 4, [
      ...errors,
      `The root volume of ${task.instance} was replaced, and its image may be recorded there. Make the object readable, or delete it if it is of other instances.`,
    ]);
  for (const error of errors) say(cautionLine(`Ignoring the history of another cluster: ${error}`));
}

/** The root volumes for the next plan: from the last run, or else from before the adoption. */
export async function loadKnownRoots(
  account: Account,
  name: string,
  progress: Progress,
): Promise<readonly KnownRoot[]> {
  if (progress.plan !== null) return knownRoots(progress);
  const { roots } = await readRootHistory(account, name);
  return roots.map(({ node, volume, image, snapshot }) => ({
    node,
    volume,
    image,
    ...(snapshot === undefined ? {} : { snapshot }),
  }));
}

/**
 * The target of a rollback: from the last run, or else from before the adoption or the restart.
 * @throws {CommandFailed} (4) if there is none.
 */
export async function loadRollbackTarget(
  account: Account,
  name: string,
  progress: Progress,
): Promise<Required<RolloutTarget>> {
  const previous = usesHistory(progress) ? (await readRootHistory(account, name)).previous : undefined;
  return previous === undefined
    ? previousTarget(progress)
    : toRollbackTarget(previous.image, previous.serviceVersion, previous.nodeTargets);
}

/** Opens the store of an adopted cluster's SSH host keys. */
export function openPins({ clients, stateBucket }: Account, name: string): S3Pins {
  const place = adoptedPlace(stateBucket, name);
  return new S3Pins(clients.s3, { ...place, prefix: `${place.prefix}pins/` });
}
