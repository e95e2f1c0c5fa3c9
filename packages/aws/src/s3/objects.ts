import {
  GetObjectCommand,
  paginateListObjectsV2,
  PutObjectCommand,
  type PutObjectCommandInput,
  type S3Client,
} from '@aws-sdk/client-s3';
import { setTimeout as sleep } from 'node:timers/promises';
import { answeredAt } from './answered-at.js';
import { readObjectText } from './object-text.js';

/** A bucket and a key prefix that ends in a slash. */
export interface ObjectLocation {
  readonly bucket: string;
  readonly prefix: string;
}

/** An object as it was read. Both times are S3's, in milliseconds with one-second resolution. */
export interface StoredObject {
  readonly body: string;
  readonly etag: string;
  readonly writtenAt: number;
  readonly readAt: number;
}

/** The precondition of a write: the object does not exist, or still has this ETag. */
export type Condition = { readonly kind: 'absent' } | { readonly kind: 'unchanged'; readonly etag: string };

/** The condition that an object is as it was read. A null ETag means that it did not exist. */
export function unchangedSince({ etag }: { readonly etag: string | null }): Condition {
  return etag === null ? { kind: 'absent' } : { kind: 'unchanged', etag };
}

/**
 * The attempt limit for 409 conflicts, which S3 returns for concurrent conditional writes. One writer always wins, so a few retries
 * suffice. https://docs.aws.amazon.com/AmazonS3/latest/userguide/conditional-writes.html
 */
const conflicts = 5;

/** Reads and conditionally writes small objects under one prefix. */
export class Objects {
  readonly place: ObjectLocation;
  readonly #s3: S3Client;

  constructor(s3: S3Client, place: ObjectLocation) {
    if (!/^([\w.-]+\/)+$/.test(place.prefix)) {
      throw new TypeError(`${place.prefix}: each segment of an S3 prefix must end in a slash.`);
    }
    this.#s3 = s3;
    this.place = place;
  }

  /** The object, or null when there is none. */
  async read(name: string): Promise<StoredObject | null> {
    const command = new GetObjectCommand(this.#at(name));
    const { readAt } = answeredAt(command);
    try {
      const answer = await this.#s3.send(command);
      const { ETag, LastModified } = answer;
      const body = await readObjectText(answer, this.name(name));
      if (body === undefined || ETag === undefined || LastModified === undefined) {
        throw new Error(`S3 answered without body, ETag or Last-Modified for ${this.name(name)}.`);
      }
      return { body, etag: ETag, writtenAt: LastModified.getTime(), readAt: readAt() };
    } catch (error) {
      if (error instanceof Error && error.name === 'NoSuchKey') return null;
      throw error;
    }
  }

  /**
   * Writes the object if the condition holds; `failed` means that nothing was written. If the SDK retried after a lost response, the write
   * may conflict with itself, so the stored content is compared with `body`.
   */
  async write(name: string, body: string, condition: Condition): Promise<'written' | 'failed'> {
    const input: PutObjectCommandInput = {
      ...this.#at(name),
      Body: body,
      ContentType: 'application/json',
      ...(condition.kind === 'absent' ? { IfNoneMatch: '*' } : { IfMatch: condition.etag }),
    };
    for (let attempt = 1; ; attempt += 1) {
      try {
        await this.#s3.send(new PutObjectCommand(input));
        return 'written';
      } catch (error) {
        const found = faultOf(error);
        if (found.name === 'ConditionalRequestConflict' && attempt < conflicts) {
          await sleep(50 * attempt * (0.5 + Math.random()));
          continue;
        }
        // NoSuchKey means that the expected object was deleted, which also fails the condition.
        const isFailed = found.name === 'PreconditionFailed' || found.name === 'NoSuchKey';
        if (!isFailed) throw error;
        if (found.attempts === 1 && attempt === 1) return 'failed';
        return (await this.read(name))?.body === body ? 'written' : 'failed';
      }
    }
  }

  /** Writes the object unconditionally. */
  async put(name: string, body: string): Promise<void> {
    const input = { ...this.#at(name), Body: body, ContentType: 'application/json' };
    await this.#s3.send(new PutObjectCommand(input));
  }

  /** The names of the objects after `after`, in order. Pagination stops once there are more than `most`. */
  async list(after: string, most?: number): Promise<readonly string[]> {
    const { bucket: Bucket, prefix: Prefix } = this.place;
    const found: string[] = [];
    const which = { Bucket, Prefix, StartAfter: `${Prefix}${after}` };
    for await (const { Contents = [] } of paginateListObjectsV2({ client: this.#s3 }, which)) {
      found.push(...Contents.map(({ Key = '' }) => Key.slice(Prefix.length)));
      if (most !== undefined && found.length > most) break;
    }
    return found;
  }

  /** The object's full name, for messages. */
  name(name: string): string {
    return `s3://${this.place.bucket}/${this.place.prefix}${name}`;
  }

  #at(name: string): { readonly Bucket: string; readonly Key: string } {
    return { Bucket: this.place.bucket, Key: `${this.place.prefix}${name}` };
  }
}

function faultOf(error: unknown): { readonly name: string; readonly attempts: number } {
  if (!(error instanceof Error)) return { name: 'unknown', attempts: 1 };
  const { $metadata = {} } = error as Error & { $metadata?: { readonly attempts?: number } };
  return { name: error.name, attempts: $metadata.attempts ?? 1 };
}

/** The sorted keys of all objects under a prefix; empty if the bucket does not exist. Rejects with S3's other errors. */
export async function listObjects(
  s3: S3Client,
  { bucket: Bucket, prefix: Prefix }: ObjectLocation,
): Promise<readonly string[]> {
  const keys: string[] = [];
  try {
    for await (const { Contents = [] } of paginateListObjectsV2({ client: s3 }, { Bucket, Prefix })) {
      keys.push(...Contents.map(({ Key = '' }) => Key));
    }
  } catch (error) {
    if (error instanceof Error && error.name === 'NoSuchBucket') return [];
    throw error;
  }
  return keys;
}

/** The objects and the sorted folders directly below a prefix, with their whole keys. `writtenAt` is in ms. */
export interface FolderListing {
  readonly files: readonly { readonly key: string; readonly writtenAt: number }[];
  readonly folders: readonly string[];
}

/** Lists one level below a prefix. Rejects with S3's error. */
export async function listFolder(
  s3: S3Client,
  { bucket: Bucket, prefix: Prefix }: ObjectLocation,
): Promise<FolderListing> {
  const files: FolderListing['files'][number][] = [];
  const folders: string[] = [];
  const pages = paginateListObjectsV2({ client: s3 }, { Bucket, Prefix, Delimiter: '/' });
  for await (const { Contents = [], CommonPrefixes = [] } of pages) {
    for (const { Key = '', LastModified } of Contents)
      files.push({ key: Key, writtenAt: LastModified?.getTime() ?? 0 });
    folders.push(...CommonPrefixes.flatMap((one) => one.Prefix ?? []));
  }
  return { files, folders: folders.sort() };
}
