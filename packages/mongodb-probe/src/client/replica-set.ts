import type { CallOptions } from '@moult/member-probe';
import { z } from 'zod';
import type { MongoMember } from './member.js';

/** The tag with which Moult names the members of a replica set that it creates. */
export const nodeTag = 'moult_node';

/**
 * The maximum age of a heartbeat (ms); they are 2 s apart. `health` alone is not enough, because it stays 1 for an election timeout after a
 * member hangs.
 */
const heartbeatAgeMs = 5_000;

/** A member in the replica set's configuration. */
export interface ConfiguredMember {
  readonly name: string;
  /** The host name or address, without the port. */
  readonly host: string;
  readonly votes: number;
  readonly priority: number;
  readonly isArbiter: boolean;
  readonly delaySeconds: number;
}

/** A BSON timestamp: seconds since the epoch, and a counter. */
export interface Timestamp {
  readonly t: number;
  readonly i: number;
}

/** One member's own view of its replica set. */
export interface ReplicaSetView {
  readonly name: string;
  readonly replicaSetId: string;
  readonly members: readonly ConfiguredMember[];
  readonly electionTimeoutMs: number;
  /** `PRIMARY`, `SECONDARY`, `RECOVERING` and so on. */
  readonly state: string;
  readonly term: number;
  readonly primary: string | null;
  /** The term in which `primary` was last seen writing. A secondary learns of a new term before it learns of the new primary. */
  readonly primaryTerm?: number | undefined;
  /** The names of this member and of the peers that answered one of its recent heartbeats. */
  readonly reachable: readonly string[];
  readonly isTooStale: boolean;
  /** When the primary wrote the last operation that this member has applied, in units of 50 ms. */
  readonly appliedIndex: number;
  /** The newest majority-committed timestamp at which this member can read. */
  readonly committed: Timestamp | undefined;
}

/**
 * The unit (ms) in which a member's replication position is counted. One position is 50 ms, so an idle primary's 10 s write interval is 200
 * positions, below the default `maxLag` of 250.
 */
export const positionMs = 50;

/** The schema of a BSON timestamp. It keeps the library's object, so that the value can be sent back. */
export const timestamp: z.ZodType<Timestamp> = z.custom<Timestamp>(
  (value) => z.object({ t: z.number(), i: z.number() }).safeParse(value).success,
);

const configReply = z.object({
  config: z.object({
    members: z.array(
      z.object({
        _id: z.number(),
        host: z.string(),
        votes: z.number(),
        priority: z.number(),
        arbiterOnly: z.boolean(),
        secondaryDelaySecs: z.number().default(0),
        tags: z.record(z.string(), z.string()).default({}),
      }),
    ),
    settings: z.object({ electionTimeoutMillis: z.number(), replicaSetId: z.coerce.string() }),
  }),
});

const statusReply = z.object({
  date: z.date(),
  term: z.number(),
  tooStale: z.boolean().default(false),
  optimes: z.object({
    lastAppliedWallTime: z.date(),
    readConcernMajorityOpTime: z.object({ ts: timestamp }).optional(),
  }),
  members: z.array(
    z.object({
      _id: z.number(),
      health: z.number(),
      stateStr: z.string(),
      optime: z.object({ t: z.number() }).optional(),
      self: z.boolean().default(false),
      lastHeartbeat: z.date().optional(),
    }),
  ),
});

/** Reads a member's configuration and status. Rejects if it is not in a replica set. */
export async function readReplicaSet(member: MongoMember, limits?: CallOptions): Promise<ReplicaSetView> {
  const [{ config }, status] = await Promise.all([
    member.run({ send: { replSetGetConfig: 1 }, reply: configReply }, limits),
    member.run({ send: { replSetGetStatus: 1 }, reply: statusReply }, limits),
  ]);
  // An operator who assigns a member's tags may drop Moult's.
  const nodes = new Map([...member.addresses].map(([node, address]) => [address, node]));
  const names = new Map(
    config.members.map(({ _id, host, tags }) => [
      _id,
      nodes.get(hostName(host)) ?? tags[nodeTag] ?? hostName(host),
    ]),
  );
  const nameOf = (one: { readonly _id: number } | undefined): string | null =>
    names.get(one?._id ?? -1) ?? null;
  const self = status.members.find((one) => one.self);
  const reachable = status.members.filter(
    ({ self: isSelf, health, lastHeartbeat = 0 }) =>
      isSelf || (health === 1 && Number(status.date) - Number(lastHeartbeat) <= heartbeatAgeMs),
  );
  return {
    name: nameOf(self) ?? 'a removed member',
    replicaSetId: config.settings.replicaSetId,
    members: config.members.map((one) => ({
      name: nameOf(one) ?? one.host,
      host: hostName(one.host),
      votes: one.votes,
      priority: one.priority,
      isArbiter: one.arbiterOnly,
      delaySeconds: one.secondaryDelaySecs,
    })),
    electionTimeoutMs: config.settings.electionTimeoutMillis,
    state: self?.stateStr ?? 'REMOVED',
    term: status.term,
    primary: self?.stateStr === 'PRIMARY' ? nameOf(self) : nameOf(reachable.find(isPrimary)),
    primaryTerm: reachable.find((one) => isPrimary(one) && !one.self)?.optime?.t,
    reachable: reachable.flatMap((one) => nameOf(one) ?? []),
    isTooStale: status.tooStale,
    appliedIndex: Math.floor(Number(status.optimes.lastAppliedWallTime) / positionMs),
    committed: status.optimes.readConcernMajorityOpTime?.ts,
  };
}

/** The sorted names of the members that vote. */
export function votersOf({ members }: Pick<ReplicaSetView, 'members'>): readonly string[] {
  return members.flatMap(({ name, votes }) => (votes > 0 ? [name] : [])).toSorted();
}

function isPrimary({ stateStr }: { readonly stateStr: string }): boolean {
  return stateStr === 'PRIMARY';
}

function hostName(host: string): string {
  return host.replace(/:\d+$/, '');
}
