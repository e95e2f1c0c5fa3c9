import type { HeavyLoad } from '@moult/service';
import type { Document } from 'mongodb';
import { z } from 'zod';
import { acknowledged, majority, type MongoMember } from '../client/member.js';
import { connectToPrimary } from '../client/primary.js';

const database = 'rehearsal_load';
const collection = 'documents';

/** Transactions take turns on this many groups of documents, which bounds the data and keeps concurrent ones from conflicting. */
const groupCount = 4;

/** A transaction rewrites 200 documents of 50 kB. MongoDB aborts one that holds too much of its cache, which may be as small as 256 MB. */
const [documentCount, documentBytes] = [200, 50_000];

/** The deadline of a transaction (ms), which takes a fraction of a second on an idle host. */
const deadlineMs = 15_000;

/** MongoDB skips a write that changes nothing, so a transaction counts only if it has modified every document. */
const allModified = z.object({ nModified: z.literal(documentCount) });

/** The client sends one filler, and the server copies it into every document of the group. */
function buildUpdate(batch: number): Document {
  const first = (batch % groupCount) * documentCount;
  const filler = ''.padEnd(documentBytes, `${String(Date.now())} `);
  return {
    update: collection,
    updates: [
      { q: { _id: { $gte: first, $lt: first + documentCount } }, u: { $set: { filler } }, multi: true },
    ],
  };
}

function createDocuments(primary: MongoMember): Promise<unknown> {
  const updates = Array.from({ length: groupCount * documentCount }, (_, _id) => ({
    q: { _id },
    u: { $setOnInsert: { filler: '' } },
    upsert: true,
  }));
  const send = { update: collection, updates, writeConcern: majority };
  return primary.run({ database, send, reply: acknowledged }, { deadlineMs });
}

/** 20 MB/s of updates, in transactions of 10 MB. */
export const heavyLoad: HeavyLoad = {
  unit: 'bytes',
  perSecond: 20_000_000,
  batchSize: documentCount * documentBytes,
  concurrency: 2,
  deadlineMs,
  // The oplog gets 5 % of the free space, which is almost three minutes of this load.
  volumeGiB: 64,
  // By default each member's cache takes half of the host's memory, and this load fills it.
  localSettings: { 'storage.wiredTiger.engineConfig.cacheSizeGB': 1 },
  open: async (connection) => {
    let primary: MongoMember | undefined = await connectToPrimary(connection, 'admin');
    await createDocuments(primary);
    return [
      async (batch, signal) => {
        try {
          primary ??= await connectToPrimary(connection, 'admin');
          const command = { database, send: buildUpdate(batch), reply: allModified };
          await primary.run({ ...command, isTransaction: true }, { signal, deadlineMs });
        } catch (error) {
          primary = undefined;
          throw error;
        }
      },
    ];
  },
};
