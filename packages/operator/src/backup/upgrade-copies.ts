import { basename, join } from 'node:path';
import {
  type AcceptedPlan,
  readAcceptedPlans,
  type BackupManifest,
  listVolumeSnapshots,
} from '@moult/aws/internal';
import { guardLeft } from '@moult/rolling-upgrade';
import { guardFound, nothingYet, type Plan, replay } from '@moult/rolling-upgrade/internal';
import { CommandFailed, requireCapability } from '@moult/service';
import { clusterPrefix } from '../provisioned/engine/open-cluster.js';
import { isOut } from '../provisioned/engine/rebuild-member.js';
import { clusterId, type AccountSession } from '../provisioned/session/cluster-session.js';
import { secretStores } from '../provisioned/session/cluster-stores.js';
import { readEntries } from '../state/current-run.js';
import { keptMs, listLocalSnapshots } from '../rollout/local-snapshots.js';
import { readSnapshotFile } from './backup-content.js';
import type { Restorable } from './stored-backups.js';

/** A copy of the data that a run took before it replaced a node. */
interface Copy {
  readonly plan: string;
  readonly node: string;
  /** When the copy was taken, in milliseconds since the epoch. */
  readonly at: number;
  readonly data: BackupManifest['data'];
  readonly volumes?: BackupManifest['volumes'];
  readonly path?: string;
}

/** Formats a time as `YYYYMMDD-HHMMSS`, which is a backup's ID and the prefix of a safety copy's ID. Pure. */
export function timeId(time: Date): string {
  return time.toISOString().slice(0, 19).replace(/[-:]/g, '').replace('T', '-');
}

/**
 * Lists the safety copies of the data that upgrades and restores took, oldest first: the service's snapshots on this machine, and EBS
 * snapshots. They are restored with the environment's current secrets. A copy whose journals were deleted is omitted, because its secrets
 * were deleted with them.
 */
export async function upgradeCopies(
  session: AccountSession,
  environment: string,
): Promise<readonly Restorable[]> {
  const { clients, release, stateBucket: bucket } = session;
  const support = requireCapability(release.service, 'backup');
  const id = { ...clusterId(session), environment };
  const copies = await listCopies(session, environment);
  if (copies.length === 0) return [];
  const plans = await readAcceptedPlans(clients.s3, { bucket, prefix: clusterPrefix(id) });
  const { nodes: secrets, operators } = secretStores(clients.ssm, id, null);
  const requiresLogin = await support.requiresLogin({ secrets, operators });
  const read = async ({ at, path }: Copy): ReturnType<Restorable['read']> => {
    const modified = await operators.modified();
    const changed = support.passwords?.find((name) => (modified.get(name)?.getTime() ?? 0) > at);
    if (changed !== undefined) {
      const because = `${operators.path}/${changed} has changed since this copy was taken, so Moult could not authenticate to the restored cluster.`;
      throw CommandFailed.of('backup-incompatible', 4, because, session.hints.other('backup', 'list'));
    }
    return {
      ...(await readSnapshotFile(session, path)),
      saved: await support.secrets({ secrets, operators }),
    };
  };
  return copies
    .toSorted((one, other) => one.at - other.at)
    .flatMap((copy) => {
      const described = describeCopy(copy, plans, {
        environment,
        requiresLogin,
        service: release.service.name,
      });
      return described === null ? [] : [{ ...described, read: () => read(copy) }];
    });
}

/** Finds a copy to restore, with the original values of the settings that a run had changed when it was taken. */
export async function findCopy(
  session: AccountSession,
  environment: string,
  id: string,
): Promise<Restorable | undefined> {
  const copy = (await upgradeCopies(session, environment)).find(({ manifest }) => manifest.id === id);
  if (copy === undefined) return undefined;
  const { s3 } = session.clients;
  const prefix = clusterPrefix({ ...clusterId(session), environment });
  const place = { bucket: session.stateBucket, prefix };
  const last = (await readAcceptedPlans(s3, place)).findLast(({ at }) => at <= Date.parse(copy.manifest.at));
  const progress = replay(nothingYet, last === undefined ? [] : await readEntries({ s3, place }, last.run));
  // A restore takes its copies between runs, when only an aborted run can have left settings changed.
  const originalSettings = copy.upgradedTo === undefined ? guardLeft(progress) : guardFound(progress);
  return originalSettings === null ? copy : { ...copy, manifest: { ...copy.manifest, originalSettings } };
}

/**
 * Builds the manifest for a copy of the data that a run took before replacing a node. It names the service version that the node ran,
 * but the version that the run installed can read the copy too, unless the run converts the data. Pure.
 */
function describeCopy(
  { plan, node, at, data, volumes }: Copy,
  plans: readonly AcceptedPlan[],
  cluster: Pick<BackupManifest, 'environment' | 'requiresLogin' | 'service'>,
): Omit<Restorable, 'read'> | null {
  const earlier = plans.filter((one) => one.at <= at);
  const own = earlier.findLast((one) => one.plan.hash === plan)?.plan;
  const others = earlier.map((one) => one.plan).filter(({ hash }) => hash !== plan);
  const before = findInstallingPlan(others, own, node) ?? others.at(-1);
  if (before === undefined) return null;
  if (before.nodes.some(({ name }) => volumes !== undefined && !(name in volumes))) return null;
  // Safety rule: the volume snapshot of a node that was already down is not offered, because its data may be days older than the snapshot.
  const wasOut = own?.moves.some((one) => one.node === node && isOut(one)) === true;
  if (data.kind === 'volume' && wasOut) return null;
  const manifest: BackupManifest = {
    ...cluster,
    version: 1,
    id: `${timeId(new Date(at))}-${node}`,
    serviceVersion: findDataVersion(before, own),
    release: before.release,
    imageId: before.image.id,
    at: new Date(at).toISOString(),
    expires: new Date(at + keptMs).toISOString(),
    data,
    ...(volumes && { volumes }),
  };
  if (own === undefined) return { manifest, isCopy: true };
  const conversion = own.conversion?.way === 'forth' && ({ needsConversion: true } as const);
  return { manifest, isCopy: true, upgradedTo: own.serviceVersion, ...conversion };
}

/**
 * The plan that gave a node the image on which `own` found it. An aborted plan never reached the node if it found the same instance with
 * the same root volume. Pure.
 */
function findInstallingPlan(earlier: readonly Plan[], own: Plan | undefined, node: string): Plan | undefined {
  const found = own?.moves.find((move) => move.node === node);
  if (found === undefined) return undefined;
  return earlier.findLast(({ moves }) =>
    moves.some(
      (move) => move.node === node && (move.from !== found.from || move.was?.image !== found.was?.image),
    ),
  );
}

/** An image that converts the data runs the old version until the conversion, which follows the last node. Pure. */
function findDataVersion(installing: Plan, own: Plan | undefined): string {
  // A rollback returns to the unconverted data before its first node.
  if (own?.intent === 'rollback' && installing.conversion?.way === 'forth') return installing.conversion.from;
  return own?.conversion?.way === 'forth' ? own.conversion.from : installing.serviceVersion;
}

async function listCopies(session: AccountSession, environment: string): Promise<readonly Copy[]> {
  const support = requireCapability(session.release.service, 'backup');
  if (support.listReplicaSets !== undefined)
    return groupByRestore(await listVolumeCopies(session, environment));
  if (support.method === 'volume') return listVolumeCopies(session, environment);
  // A volume also holds keys of its own cluster, so these services load it only in the same environment.
  const isLoadable = support.fromVolume !== undefined && environment === session.config.environment;
  const volumes = isLoadable ? await listVolumeCopies(session, environment) : [];
  return [
    ...(await listLocalCopies(session, environment)),
    ...volumes.filter(({ plan }) => plan.startsWith('restore-')),
  ];
}

/** Safety rule: one volume is no copy of a partitioned service. Only a restore takes snapshots of all, while the members are stopped. Pure. */
function groupByRestore(copies: readonly Copy[]): readonly Copy[] {
  const sets = new Map<string, Copy>();
  for (const copy of copies.toSorted((one, other) => one.at - other.at)) {
    const { plan, node, data } = copy;
    const first = sets.get(plan) ?? copy;
    if (plan.startsWith('restore-') && data.kind === 'volume')
      sets.set(plan, { ...first, volumes: { [node]: data.snapshot, ...first.volumes } });
  }
  return [...sets.values()];
}

async function listVolumeCopies(session: AccountSession, environment: string): Promise<readonly Copy[]> {
  const all = await listVolumeSnapshots(session.clients.ec2Reads, { ...clusterId(session), environment });
  return all.flatMap(({ id: snapshot, state, plan, node, at, sizeGiB }) =>
    plan === undefined || state !== 'completed'
      ? []
      : [{ plan, node, at: at.getTime(), data: { kind: 'volume', snapshot, sizeGiB, node } }],
  );
}

async function listLocalCopies({ folder }: AccountSession, environment: string): Promise<readonly Copy[]> {
  const all = await listLocalSnapshots(join(folder, '..', '..', environment, basename(folder)));
  return all
    .filter(({ kind }) => kind !== 'partial')
    .map(({ plan, name, path, savedAt, bytes }) => ({
      plan,
      path,
      node: name.slice(plan.length + 1, name.lastIndexOf('.')),
      at: savedAt,
      data: { kind: 'snapshot', bytes },
    }));
}
