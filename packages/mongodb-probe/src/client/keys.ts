import type { CallOptions } from '@moult/member-probe';
import type { KeyValueClient } from '@moult/service';
import type { Document } from 'mongodb';
import { z } from 'zod';
import { acknowledged, majority, type MongoMember } from './member.js';
import { positionMs, type Timestamp } from './replica-set.js';
import { firstBatch } from './server.js';

/** Where Moult keeps its sentinels and test values. */
export const keyStore = { database: 'moult', collection: 'keys' } as const;
const { database, collection } = keyStore;

/** A marker document that proves a member kept its data, with the position of its write. */
export interface Sentinel {
  readonly key: string;
  readonly value: string;
  readonly position: number;
}

const sentinel = z
  .object({ _id: z.string(), value: z.string(), written: z.date() })
  .transform(({ _id, value, written }) => ({
    key: _id,
    value,
    position: Math.floor(Number(written) / positionMs),
  }));

/** Writes a sentinel unless it exists, and returns the stored one once a majority has it. */
export async function writeSentinel(
  primary: MongoMember,
  { key, value }: Omit<Sentinel, 'position'>,
  limits: CallOptions,
): Promise<Sentinel> {
  const keep = {
    value: { $ifNull: ['$value', { $literal: value }] },
    written: { $ifNull: ['$written', '$$NOW'] },
  };
  const send = {
    findAndModify: collection,
    query: { _id: key },
    update: [{ $set: keep }],
    upsert: true,
    new: true,
    writeConcern: majority,
  };
  return (await primary.run({ database, send, reply: z.object({ value: sentinel }) }, limits)).value;
}

/** The sentinels in a member's own copy: now, or at a majority-committed time of the last five minutes. */
export function readSentinels(
  member: MongoMember,
  { prefix, at }: { readonly prefix: string; readonly at?: Timestamp },
  limits: CallOptions,
): Promise<readonly Sentinel[]> {
  const readConcern = at === undefined ? { level: 'local' } : { level: 'snapshot', atClusterTime: at };
  const send = { ...findAll({ _id: { $gte: prefix, $lt: `${prefix}\uffff` } }), readConcern };
  return member.run({ database, send, reply: firstBatch(sentinel) }, limits);
}

/** A key-value client for Moult's test writes. Only the primary accepts writes. */
export function keyValueOf(member: MongoMember): KeyValueClient {
  const write = async (send: Document, limits?: CallOptions): Promise<void> => {
    await member.run({ database, send: { ...send, writeConcern: majority }, reply: acknowledged }, limits);
  };
  return {
    write: (key, value, limits) =>
      write({ update: collection, updates: [{ q: { _id: key }, u: { value }, upsert: true }] }, limits),
    delete: (key, limits) => write({ delete: collection, deletes: [{ q: { _id: key }, limit: 1 }] }, limits),
    missing: async (values) => {
      const send = findAll({ _id: { $in: [...values.keys()] } });
      const reply = firstBatch(z.object({ _id: z.string(), value: z.string() }));
      const found = new Map(
        (await member.run({ database, send, reply })).map(({ _id, value }) => [_id, value]),
      );
      return [...values].filter(([key, value]) => found.get(key) !== value).map(([key]) => key);
    },
  };
}

/** A query that returns all matches in one batch of up to 16 MB, about 100,000 sentinels. A run writes one per node. */
function findAll(filter: Document): Document {
  return { find: collection, filter, sort: { _id: 1 }, batchSize: 100_000, singleBatch: true };
}
