import type { S3Client } from '@aws-sdk/client-s3';
import { z } from 'zod';
import { Objects, type ObjectLocation } from '../s3/objects.js';
import { parseRecord } from '../s3/stored-record.js';

const recordSchema = z.object({ version: z.literal(1), sha256: z.string().regex(/^[0-9a-f]{64}$/) });

/**
 * The SHA-256 digest of each instance's last archive of carried files. It is not bound to a run, because a rollback may restore the archive
 * that the upgrade before it saved.
 */
export interface ArchiveDigests {
  read(instance: string): Promise<string | null>;
  write(instance: string, sha256: string): Promise<void>;
}

/** Keeps the digests in the state bucket, where any runner can read them. Its methods reject if S3 fails or a record is invalid. */
export class S3ArchiveDigests implements ArchiveDigests {
  readonly #objects: Objects;

  constructor(s3: S3Client, place: ObjectLocation) {
    this.#objects = new Objects(s3, place);
  }

  async read(instance: string): Promise<string | null> {
    const name = `${instance}.json`;
    const stored = await this.#objects.read(name);
    if (stored === null) return null;
    return parseRecord(this.#objects.name(name), stored.body, recordSchema).value.sha256;
  }

  async write(instance: string, sha256: string): Promise<void> {
    await this.#objects.put(`${instance}.json`, JSON.stringify(recordSchema.parse({ version: 1, sha256 })));
  }
}

/** Keeps the digests only as long as this process runs. */
export function createMemoryDigests(): ArchiveDigests {
  const digests = new Map<string, string>();
  return {
    read: (instance) => Promise.resolve(digests.get(instance) ?? null),
    write: (instance, sha256) => Promise.resolve(void digests.set(instance, sha256)),
  };
}
