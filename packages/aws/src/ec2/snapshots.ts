import {
  CreateSnapshotCommand,
  paginateDescribeSnapshots,
  type EC2Client,
  type Filter,
} from '@aws-sdk/client-ec2';
import { done } from '@moult/rolling-upgrade';
import type { Call, EffectOf, Outcome, ObservedVolumeSnapshot } from '@moult/rolling-upgrade/internal';
import { z } from 'zod';
import { failureOf } from '../calls/failure-of.js';
import { fenced } from '../calls/fence.js';
import { ownerFilters, ownerTags } from './cluster.js';
import type { Ec2Parts } from './machines.js';
import { tagKeys, tagOf, toTags } from './tags.js';

/**
 * How long (ms) to wait after a lost response before calling CreateSnapshot again. It has no idempotency token, and the first snapshot may
 * not be listed yet. This is several times the usual lag of EC2 reads.
 */
const settleMs = 15_000;

/** How snapshots are taken. */
export interface SnapshotSettings {
  /** How long (ms) after it is taken a snapshot is protected from pruning. */
  readonly keepSnapshotsMs: number;
  /** Whether a volume gets one snapshot per plan (default) or one per attempt. */
  readonly per?: 'plan' | 'attempt';
}

/** The volume to snapshot, and the values for the snapshot's tags. */
interface Taken {
  readonly volume: string;
  readonly plan: string;
  readonly node: string;
  readonly part: 'data' | 'root';
  readonly tags: Readonly<Record<string, string>>;
  readonly per: SnapshotSettings['per'];
  /** The change that follows the snapshot, for its description. Default: the node's replacement. */
  readonly before?: string;
}

/** Takes snapshots of volumes, one per volume and plan, or one per attempt. */
export class Snapshots {
  readonly #parts: Ec2Parts;
  readonly #settings: SnapshotSettings;
  /** The snapshots that this process has taken, by volume and plan, because EC2 may not list them yet. */
  readonly #made = new Map<string, string>();
  /** When each CreateSnapshot call whose response was lost was sent. */
  readonly #unknownSince = new Map<string, number>();

  constructor(parts: Ec2Parts, settings: SnapshotSettings) {
    this.#parts = parts;
    this.#settings = settings;
  }

  /** Finds the snapshot of this data volume, or takes it. */
  take({ volume, plan, per }: EffectOf<'snapshot-volume'>, call: Call): Promise<Outcome> {
    const node = this.#parts.site.nodes.find((one) => one.volumeId === volume)?.name ?? 'unknown';
    return this.#take({ volume, plan, node, part: 'data', tags: {}, per: per ?? this.#settings.per }, call);
  }

  /** Finds the snapshot of an instance's root volume, or takes it. */
  takeRoot(
    { volume, plan, instance }: EffectOf<'snapshot-root'>,
    node: string,
    call: Call,
  ): Promise<Outcome> {
    const tags = { [tagKeys.instance]: instance };
    return this.#take({ volume, plan, node, part: 'root', tags, per: this.#settings.per }, call);
  }

  /** Finds this attempt's snapshot of any volume of a node, or takes it. */
  takeBeforeScript(of: Pick<Taken, 'node' | 'part' | 'plan' | 'volume'>, call: Call): Promise<Outcome> {
    return this.#take({ ...of, tags: {}, per: 'attempt', before: 'a script' }, call);
  }

  async #take(taken: Taken, call: Call): Promise<Outcome> {
    const { ec2, ec2Reads, site, now } = this.#parts;
    const { volume, plan, per } = taken;
    const [tag, value] = per === 'attempt' ? [tagKeys.token, call.token] : [tagKeys.plan, plan];
    const key = `${volume} ${value}`;
    const made = this.#made.get(key);
    if (made !== undefined) return done({ snapshot: made });
    const which = [...ownerFilters(site), { Name: 'volume-id', Values: [volume] }];
    const all = await describeSnapshots(ec2Reads, [...which, { Name: `tag:${tag}`, Values: [value] }]);
    const known = all.find((one) => one.state !== 'error');
    if (known !== undefined) return done({ snapshot: known.id });
    if (now() - (this.#unknownSince.get(key) ?? -Infinity) < settleMs) {
      return { kind: 'again', because: `An earlier snapshot of ${volume} may exist and not be visible yet.` };
    }
    this.#unknownSince.set(key, now());
    try {
      const id = (await ec2.send(fenced(this.#command(taken, call), call, now))).SnapshotId;
      if (id === undefined) return { kind: 'unknown', because: 'EC2 took a snapshot and returned no id.' };
      this.#made.set(key, id);
      return done({ snapshot: id });
    } catch (error) {
      const failure = failureOf(error);
      if (failure.kind !== 'unknown') this.#unknownSince.delete(key);
      return failure;
    }
  }

  #command(
    { volume, plan, node, part, tags: more, before = 'its replacement' }: Taken,
    { token }: Call,
  ): CreateSnapshotCommand {
    const { site, now } = this.#parts;
    const keepUntil = new Date(now() + this.#settings.keepSnapshotsMs).toISOString();
    const tags = {
      ...ownerTags(site),
      ...more,
      Name: `${node}-${part}`,
      [tagKeys.node]: node,
      [tagKeys.plan]: plan,
      [tagKeys.token]: token,
      [tagKeys.keepUntil]: keepUntil,
    };
    return new CreateSnapshotCommand({
      VolumeId: volume,
      Description: `${node} of ${site.environment}/${site.cluster} before ${before}`,
      TagSpecifications: [{ ResourceType: 'snapshot', Tags: toTags(tags) }],
    });
  }
}

const snapshotSchema = z.object({
  SnapshotId: z.string(),
  VolumeId: z.string(),
  // "recoverable" and "recovering" snapshots are in the Recycle Bin, and count as failed.
  State: z.enum(['pending', 'completed', 'error', 'recoverable', 'recovering']),
  Tags: z.array(z.object({ Key: z.string(), Value: z.string().default('') })).default([]),
});

/** Describes the account's snapshots that match the filters and have a plan tag, across all pages. */
export async function describeSnapshots(
  ec2: EC2Client,
  filters: Filter[],
): Promise<readonly ObservedVolumeSnapshot[]> {
  const found: ObservedVolumeSnapshot[] = [];
  const which = { OwnerIds: ['self'], Filters: filters };
  for await (const page of paginateDescribeSnapshots({ client: ec2, pageSize: 1000 }, which)) {
    found.push(...(page.Snapshots ?? []).flatMap(parseSnapshot));
  }
  return found;
}

function parseSnapshot(raw: unknown): ObservedVolumeSnapshot[] {
  const parsed = snapshotSchema.safeParse(raw);
  if (!parsed.success)
    throw new Error(`EC2 returned an unexpected description of a snapshot: ${z.prettifyError(parsed.error)}`);
  const { SnapshotId: id, VolumeId: volume, State: state, Tags } = parsed.data;
  const plan = tagOf(Tags, tagKeys.plan);
  if (plan === undefined) return [];
  return [{ id, volume, plan, state: state === 'pending' || state === 'completed' ? state : 'error' }];
}
