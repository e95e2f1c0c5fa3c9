import {
  paginateDescribeInstances,
  paginateDescribeSnapshots,
  paginateDescribeVolumes,
  type EC2Client,
  type Instance,
} from '@aws-sdk/client-ec2';
import { tagKeys } from '@moult/aws/internal';
import type { Check } from '@moult/report/internal';
import type { RunRead } from '../watch/journal.js';

/** The ids of an environment's EC2 resources, including terminated instances, which EC2 lists for an hour. */
export interface CreatedResources {
  readonly machines: readonly string[];
  readonly snapshots: readonly { readonly id: string; readonly volume: string }[];
  /** The nodes' data volumes. Root volumes are created and deleted with their instances. */
  readonly volumes: readonly string[];
}

/** Lists an environment's resources directly from EC2, independently of the engine. */
export async function listCreated(client: EC2Client, environment: string): Promise<CreatedResources> {
  const Filters = [{ Name: `tag:${tagKeys.environment}`, Values: [environment] }];
  const machines: string[] = [];
  for await (const { Reservations = [] } of paginateDescribeInstances({ client }, { Filters })) {
    machines.push(...Reservations.flatMap(({ Instances = [] }) => Instances.flatMap(nodeInstanceId)));
  }
  const snapshots: { readonly id: string; readonly volume: string }[] = [];
  for await (const { Snapshots = [] } of paginateDescribeSnapshots(
    { client },
    { OwnerIds: ['self'], Filters },
  )) {
    for (const { SnapshotId: id = '', VolumeId: volume = '' } of Snapshots) snapshots.push({ id, volume });
  }
  const volumes: string[] = [];
  const ofNodes = [...Filters, { Name: 'tag-key', Values: [tagKeys.node] }];
  for await (const { Volumes = [] } of paginateDescribeVolumes({ client }, { Filters: ofNodes })) {
    volumes.push(...Volumes.flatMap(({ VolumeId }) => VolumeId ?? []));
  }
  return { machines, snapshots, volumes };
}

/** Returns the instance's id if it belongs to a node, and an empty list for the clients' instance. */
function nodeInstanceId({ InstanceId = '', Tags = [] }: Instance): readonly string[] {
  return Tags.some(({ Key }) => Key === tagKeys.node) ? [InstanceId] : [];
}

/** The runs that may have created resources, and the data volumes that Terraform created. */
export interface CreatedBy {
  readonly created: RunRead;
  readonly run: RunRead | null;
  readonly volumes: readonly string[];
}

/**
 * Compares EC2's resources with the journals and plans: one instance per created or replaced node, one snapshot per planned volume, and no
 * extra data volume. It detects a duplicate even if one copy was already terminated. Pure.
 */
export function createdOnceCheck(made: CreatedResources, { created, run, volumes }: CreatedBy): Check {
  const name = 'no resource was created twice';
  const moves = run?.plan.moves.length ?? 0;
  const lists = [
    {
      what: 'instances',
      ids: made.machines,
      wanted: created.plan.moves.length + moves,
      known: [...launchedBy(created), ...launchedBy(run)],
    },
    {
      what: 'snapshots',
      ids: made.snapshots.map(({ id }) => id),
      wanted: moves,
      known: plannedSnapshots(made.snapshots, run),
    },
    { what: 'data volumes', ids: made.volumes, wanted: volumes.length, known: volumes },
  ];
  const wrong = lists.flatMap(({ what, ids, wanted, known }) => {
    const unknownIds = ids.filter((id) => !known.includes(id));
    if (unknownIds.length > 0) return [`${what} that are in no journal: ${unknownIds.join(', ')}`];
    return ids.length === wanted ? [] : [`${String(ids.length)} ${what} for ${String(wanted)}`];
  });
  if (wrong.length > 0) return { name, held: 'no', evidence: wrong.join('; ') };
  const evidence = lists.map(({ what, ids }) => `${String(ids.length)} ${what}`).join(', ');
  return { name, held: 'yes', evidence: `${evidence} were created, all as planned and journaled` };
}

/**
 * Picks the expected EBS snapshots: one for each volume that the journal records a snapshot request for. They are matched by volume,
 * because CreateSnapshot has no idempotency token: if its response is lost, the journal never gets the snapshot id.
 */
function plannedSnapshots(seen: CreatedResources['snapshots'], run: RunRead | null): readonly string[] {
  const meant = new Map<string, string>();
  for (const { fact } of run?.entries ?? []) {
    if (fact.kind !== 'effect-intended' || fact.effect.kind !== 'snapshot-volume') continue;
    const { volume } = fact.effect;
    const first = seen.find((one) => one.volume === volume);
    if (first !== undefined) meant.set(volume, first.id);
  }
  return [...meant.values()];
}

function launchedBy(run: RunRead | null): readonly string[] {
  return (run?.entries ?? []).flatMap(({ fact }) => {
    const id = fact.kind === 'effect-done' ? fact.result['instance'] : undefined;
    return typeof id === 'string' ? [id] : [];
  });
}
