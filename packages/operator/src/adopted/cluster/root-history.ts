import { PutObjectCommand } from '@aws-sdk/client-s3';
import {
  type HostKey,
  keepUnknownKeys,
  parseRecord,
  removeObject,
  tryParseRecord,
} from '@moult/aws/internal';
import {
  errorMessage,
  type KnownRoot,
  type NodeTarget,
  nodeTargetSchema,
} from '@moult/rolling-upgrade/internal';
import { z } from 'zod';
import { readObject } from '../../account/read-object.js';
import type { Account } from './account.js';
import { adoptedPlace, listEverAdopted } from './record.js';

/** A current or previous root volume of an instance. */
export interface RememberedRoot extends Omit<KnownRoot, 'member'> {
  readonly instance: string;
  /** The data volume that this root volume mounts. */
  readonly dataVolume: string;
  readonly hostKeys: readonly HostKey[];
}

/**
 * The root volumes of a cluster at its last release. EC2 cannot supply this record: it still reports the new image after a rollback, and a
 * reattached volume prints no host keys.
 */
export interface RootHistory {
  readonly version: 1;
  readonly roots: readonly RememberedRoot[];
  /** The target of `rollback`, if the last run can be rolled back. */
  readonly previous?:
    | {
        readonly image: string;
        readonly serviceVersion: string;
        readonly nodeTargets?: readonly NodeTarget[];
      }
    | undefined;
}

const schema: z.ZodType<RootHistory> = z.object({
  version: z.literal(1),
  roots: z.array(
    z.object({
      node: z.string(),
      instance: z.string(),
      dataVolume: z.string(),
      volume: z.string(),
      image: z.string().nullable(),
      snapshot: z.string().exactOptional(),
      hostKeys: z.array(z.object({ type: z.string(), blob: z.string() })),
    }),
  ),
  previous: z
    .object({
      image: z.string(),
      serviceVersion: z.string(),
      nodeTargets: z.array(nodeTargetSchema).exactOptional(),
    })
    .optional(),
});

type Store = Pick<Account, 'clients' | 'stateBucket'>;

/** The key of a cluster's history in the state bucket. */
export function rootHistoryKey({ stateBucket }: Store, name: string): string {
  return `${adoptedPlace(stateBucket, name).prefix}roots.json`;
}

/** Reads a cluster's history, which is empty if none is stored. Throws an Error that names the object if it is unreadable. */
export async function readRootHistory(store: Store, name: string): Promise<RootHistory> {
  const key = rootHistoryKey(store, name);
  const where = `s3://${store.stateBucket}/${key}`;
  const text = await readObject(store.clients.s3, store.stateBucket, key).catch((cause: unknown) => {
    throw new Error(`${where} cannot be read: ${errorMessage(cause)}`, { cause });
  });
  return text === null ? { version: 1, roots: [] } : parseRecord(where, text, schema).value;
}

/** Reads the root volumes of all clusters, because instances may be adopted again under another name. `errors` names unreadable histories. */
export async function readAllRoots(
  store: Store,
): Promise<{ readonly roots: readonly RememberedRoot[]; readonly errors: readonly string[] }> {
  const names = await listEverAdopted(store.clients.s3, store.stateBucket);
  const read = await Promise.allSettled(names.map((name) => readRootHistory(store, name)));
  return {
    roots: read.flatMap((one) => (one.status === 'fulfilled' ? one.value.roots : [])),
    errors: read.flatMap((one) => (one.status === 'rejected' ? errorMessage(one.reason) : [])),
  };
}

/** Stores a cluster's history with the unknown keys of the stored one, or deletes an empty one. A damaged history is replaced. */
export async function writeRootHistory(store: Store, name: string, history: RootHistory): Promise<void> {
  const [Bucket, Key] = [store.stateBucket, rootHistoryKey(store, name)];
  const text = await readObject(store.clients.s3, Bucket, Key);
  const stored = tryParseRecord(`s3://${Bucket}/${Key}`, text ?? '', schema);
  if (history.roots.length === 0) return removeObject(store.clients.s3, { bucket: Bucket, key: Key });
  const identifiers = ['volume', 'image', 'blob'];
  const next = keepUnknownKeys(schema.parse(history), stored.kind === 'parsed' ? stored : null, identifiers);
  const Body = `${JSON.stringify(next, null, 2)}\n`;
  await store.clients.s3.send(new PutObjectCommand({ Bucket, Key, Body, ContentType: 'application/json' }));
}
