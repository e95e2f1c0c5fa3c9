import type { CallOptions } from '@moult/member-probe';
import { z } from 'zod';
import type { Command, MongoMember } from './member.js';
import { timestamp } from './replica-set.js';

/** A member's state apart from replication. */
export interface ServerView {
  readonly version: string;
  /** The feature compatibility version, followed by its target while it is changing. */
  readonly compatibility: readonly string[];
  /** The UUID of `local.startup_log`. It is not replicated and survives restarts, so it identifies the data directory. */
  readonly id: string;
  /** `shardsvr` or `configsvr` in a sharded cluster. */
  readonly clusterRole: string | undefined;
  /** Whether `fsyncLock` keeps the member from applying writes. */
  readonly isLocked: boolean;
  /** The collections on which an index is being built. */
  readonly indexBuilds: readonly string[];
  readonly oplog: Oplog;
}

/** The extent of a member's oplog. */
export interface Oplog {
  /** The time from the oplog's first to its last entry (ms). */
  readonly spanMs: number;
  readonly bytes: number;
  readonly maxBytes: number;
  readonly minRetentionMs: number;
}

/** The schema of a query's reply. */
export function firstBatch<Row>(row: z.ZodType<Row>): z.ZodType<readonly Row[]> {
  return z.object({ cursor: z.object({ firstBatch: z.array(row) }) }).transform((r) => r.cursor.firstBatch);
}

const serverStatus = {
  // `oplog: 1` returns the oplog's first and last time without needing the right to read its content.
  send: { serverStatus: 1, oplog: 1, metrics: 0, wiredTiger: 0, locks: 0, tcmalloc: 0 },
  reply: z.object({
    version: z.string(),
    oplog: z.object({ earliestOptime: timestamp, latestOptime: timestamp }).optional(),
    oplogTruncation: z.object({ oplogMinRetentionHours: z.number().optional() }).optional(),
  }),
};

const compatibility = {
  send: { getParameter: 1, featureCompatibilityVersion: 1 },
  reply: z.object({
    featureCompatibilityVersion: z.object({
      version: z.string(),
      targetVersion: z.string().optional(),
      previousVersion: z.string().optional(),
    }),
  }),
};

const options = {
  send: { getCmdLineOpts: 1 },
  reply: z.object({
    parsed: z.object({ sharding: z.object({ clusterRole: z.string().optional() }).optional() }),
  }),
};

const operations = {
  send: {
    currentOp: 1,
    $all: true,
    desc: /^IndexBuildsCoordinatorMongod/,
    'command.createIndexes': { $exists: true },
  },
  reply: z.object({ fsyncLock: z.boolean().default(false), inprog: z.array(z.object({ ns: z.string() })) }),
};

const startupLog = {
  database: 'local',
  send: { listCollections: 1, filter: { name: 'startup_log' } },
  reply: firstBatch(z.object({ info: z.object({ uuid: z.coerce.string() }) })),
};

const oplogSize = {
  database: 'local',
  send: {
    aggregate: 'oplog.rs',
    pipeline: [
      { $collStats: { storageStats: {} } },
      { $project: { bytes: '$storageStats.size', maxBytes: '$storageStats.maxSize' } },
    ],
    cursor: {},
  },
  reply: firstBatch(z.object({ bytes: z.number(), maxBytes: z.number() })),
};

/** Reads a member's version, identity, settings and current operations. */
export async function readServer(member: MongoMember, limits?: CallOptions): Promise<ServerView> {
  const run = <Reply>(command: Command<Reply>): Promise<Reply> => member.run(command, limits);
  const [status, versions, { parsed }, current, id, size] = await Promise.all([
    run(serverStatus),
    readCompatibility(member, limits),
    run(options),
    run(operations),
    readId(member, limits),
    readOplogSize(member, limits),
  ]);
  const { oplog, oplogTruncation } = status;
  return {
    version: status.version,
    compatibility: versions,
    id,
    clusterRole: parsed.sharding?.clusterRole,
    isLocked: current.fsyncLock,
    indexBuilds: current.inprog.map(({ ns }) => ns),
    oplog: {
      spanMs: oplog === undefined ? 0 : (oplog.latestOptime.t - oplog.earliestOptime.t) * 1_000,
      bytes: size?.bytes ?? 0,
      maxBytes: size?.maxBytes ?? 0,
      minRetentionMs: (oplogTruncation?.oplogMinRetentionHours ?? 0) * 3_600_000,
    },
  };
}

/** The size of a member's oplog, and its limit. Undefined if it has none. */
export async function readOplogSize(
  member: MongoMember,
  limits?: CallOptions,
): Promise<Pick<Oplog, 'bytes' | 'maxBytes'> | undefined> {
  return (await member.run(oplogSize, limits))[0];
}

/** The version that a member runs. It needs no login. */
export async function readVersion(member: MongoMember, limits?: CallOptions): Promise<string> {
  const reply = z.object({ version: z.string() });
  return (await member.run({ send: { buildInfo: 1 }, reply }, limits)).version;
}

/** Reads a member's feature compatibility version; see {@link ServerView.compatibility}. */
export async function readCompatibility(
  member: MongoMember,
  limits?: CallOptions,
): Promise<readonly string[]> {
  const { featureCompatibilityVersion: found } = await member.run(compatibility, limits);
  return [
    ...new Set([found.previousVersion, found.version, found.targetVersion].flatMap((one) => one ?? [])),
  ];
}

/** Reads the UUID that identifies a member's data directory; see {@link ServerView.id}. */
export async function readId(member: MongoMember, limits?: CallOptions): Promise<string> {
  const [log] = await member.run(startupLog, limits);
  if (log === undefined) throw new Error('the collection local.startup_log is missing');
  return log.info.uuid;
}
