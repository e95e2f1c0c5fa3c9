import { GetObjectCommand, PutObjectCommand, type S3Client } from '@aws-sdk/client-s3';
import {
  listObjects,
  readObjectText,
  type Owner,
  ownerState,
  ownerText,
  parseOwner,
  removeObject,
  tryParseRecord,
} from '@moult/aws/internal';
import { z } from 'zod';

/** The record of a rehearsal in an account. It is written before any resource is created, and deleted after the last one. */
export interface RunRecord {
  readonly environment: string;
  /** The rehearsal's process. Null if the environment was kept for inspection until it expires. */
  readonly owner: Owner | null;
  /** ISO 8601. After this time the rehearsal counts as finished, on whichever host it ran. */
  readonly expires: string;
}

const schema = z.object({
  // Accept only a throwaway environment's name, because the cleanup deletes every resource of the environment named here.
  environment: z.string().regex(/^test-[0-9a-f]{8}$/),
  owner: z.string().nullable(),
  expires: z.iso.datetime(),
});

const folder = 'rehearsals/';

const keyOf = (environment: string): string => `${folder}${environment}.json`;

/** Creates or overwrites the record. */
export async function writeRecord(s3: S3Client, bucket: string, record: RunRecord): Promise<void> {
  const { environment, owner, expires } = record;
  const text = { environment, owner: owner === null ? null : ownerText(owner), expires };
  const Key = keyOf(environment);
  await s3.send(new PutObjectCommand({ Bucket: bucket, Key, Body: `${JSON.stringify(text)}\n` }));
}

/** Deletes the record of a rehearsal that has no resources left. */
export async function removeRecord(s3: S3Client, bucket: string, environment: string): Promise<void> {
  await removeObject(s3, { bucket, key: keyOf(environment) });
}

/** Reads all rehearsal records. Rejects with an Error that names any object that is not a valid record. */
export async function readRecords(s3: S3Client, bucket: string): Promise<readonly RunRecord[]> {
  const keys = await listObjects(s3, { bucket, prefix: folder });
  return Promise.all(
    keys.map(async (Key) => {
      const name = `s3://${bucket}/${Key}`;
      const answer = await s3.send(new GetObjectCommand({ Bucket: bucket, Key }));
      const text = (await readObjectText(answer, name)) ?? '';
      const record = tryParseRecord(name, text, schema).kind === 'parsed' ? parseRecord(text) : null;
      if (record === null || keyOf(record.environment) !== Key)
        throw new Error(`${name} is not a valid rehearsal record. Inspect the object, then delete it.`);
      return record;
    }),
  );
}

/** Parses a record; null if the text is invalid. Pure. */
export function parseRecord(text: string): RunRecord | null {
  try {
    const { environment, owner, expires } = schema.parse(JSON.parse(text));
    const parsed = owner === null ? null : parseOwner(owner);
    return parsed === undefined ? null : { environment, owner: parsed, expires };
  } catch {
    return null;
  }
}

/**
 * Whether a rehearsal's resources may be deleted: its process on this host has exited, or it has expired. A rehearsal that may be running
 * on another host is kept until it expires.
 */
export function isOver(
  { owner, expires }: RunRecord,
  world: { readonly here: Owner; readonly now: Date },
): boolean {
  const state = owner === null ? 'unknown' : ownerState(owner, world.here);
  return state === 'dead' || (state === 'unknown' && Date.parse(expires) < world.now.getTime());
}
