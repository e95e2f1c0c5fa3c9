import {
  paginateDescribeInstances,
  paginateDescribeSnapshots,
  paginateDescribeVolumes,
  type EC2Client,
  type Instance,
} from '@aws-sdk/client-ec2';
import { tagKeys } from '@moult/aws';
import type { Check } from '@moult/report';
import type { RunRead } from '../watch/journal.js';

/** What EC2 has ever made for an environment, by id; machines that are terminated too, which it shows for an hour. */
export interface CreatedResources {
  readonly machines: readonly string[];
  readonly snapshots: readonly { readonly id: string; readonly volume: string }[];
  /** The data volumes of nodes; a root volume comes and goes with its machine. */
  readonly volumes: readonly string[];
}

/** Asks EC2 itself, not the engine. */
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

/** Empty for the clients' machine, which belongs to no node. */
function nodeInstanceId({ InstanceId = '', Tags = [] }: Instance): readonly string[] {
  return Tags.some(({ Key }) => Key === tagKeys.node) ? [InstanceId] : [];
}

/** The runs that may have made things, and the volumes that Terraform made for them. */
export interface CreatedBy {
  readonly created: RunRead;
  readonly run: RunRead | null;
  readonly volumes: readonly string[];
}

/**
 * Lays what EC2 has made beside what the journals know and the plan wanted: one machine for each node that was created and each
 * move, one snapshot for each volume that was to be saved, no volume but those of the nodes. A thing that was made twice shows although one of the two
 * is gone by now. Pure.
 */
export function createdOnceCheck(made: CreatedResources, { created, run, volumes }: CreatedBy): Check {
  const name = 'nothing was made twice';
  const moves = run?.plan.moves.length ?? 0;
  const lists = [
    {
      what: 'machines',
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
    if (unknownIds.length > 0) return [`${what} that no journal knows: ${unknownIds.join(', ')}`];
    return ids.length === wanted ? [] : [`${String(ids.length)} ${what} for ${String(wanted)}`];
  });
  if (wrong.length > 0) return { name, held: 'no', evidence: wrong.join('; ') };
  const evidence = lists.map(({ what, ids }) => `${String(ids.length)} ${what}`).join(', ');
  return { name, held: 'yes', evidence: `${evidence} made, each in a journal, as many as were planned` };
}

/**
 * One snapshot of each volume that a journal meant to save. By volume, because the call takes no idempotency token: when its
 * answer is lost, the engine finds the snapshot by a look, and the journal never has its id.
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
