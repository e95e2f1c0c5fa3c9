import { randomBytes } from 'node:crypto';
import type { S3Client } from '@aws-sdk/client-s3';
import { z } from 'zod';
import { type ObjectLocation, Objects } from './objects.js';
import { parseRecord } from './stored-record.js';

const name = 'snapshot-key.json';
const schema = z.object({ version: z.literal(1), key: z.string().regex(/^[\da-f]{64}$/) });

/** Returns the key of a cluster's local snapshots, and creates it first if there is none. It never replaces a key. */
export async function ensureSnapshotKey(s3: S3Client, place: ObjectLocation): Promise<Uint8Array> {
  const objects = new Objects(s3, place);
  if ((await objects.read(name)) === null) {
    const body = JSON.stringify({ version: 1, key: randomBytes(32).toString('hex') });
    await objects.write(name, body, { kind: 'absent' });
  }
  return readSnapshotKey(s3, place);
}

/** Reads the key of a cluster's local snapshots. Throws an Error that names the object if it is missing or damaged. */
export async function readSnapshotKey(s3: S3Client, place: ObjectLocation): Promise<Uint8Array> {
  const objects = new Objects(s3, place);
  const stored = await objects.read(name);
  if (stored === null) throw new Error(`The snapshot's key does not exist: ${objects.name(name)}`);
  return Buffer.from(parseRecord(objects.name(name), stored.body, schema).value.key, 'hex');
}
