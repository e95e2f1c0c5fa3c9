import { posix } from 'node:path';
import type { S3Client } from '@aws-sdk/client-s3';
import { type Entry, entrySchema } from '@moult/rolling-upgrade/internal';
import { z } from 'zod';
import { Objects, type ObjectLocation } from './objects.js';

const copySchema = z.object({
  version: z.literal(1),
  entries: z.array(entrySchema).refine((entries) => entries.every(({ seq }, index) => seq === index)),
});

/**
 * The entries of a finished run in one object, beside the journal's folder. Every command reads the last run, which would otherwise take
 * hundreds of requests. The entries' own objects remain the journal.
 */
export class JournalCopy {
  readonly #objects: Objects;
  readonly #name: string;

  /** `journal` is the folder of the run's entries. */
  constructor(s3: S3Client, journal: ObjectLocation) {
    this.#objects = new Objects(s3, { ...journal, prefix: `${posix.dirname(journal.prefix)}/` });
    this.#name = `${posix.basename(journal.prefix)}.json`;
  }

  /** Empty if the copy is missing or unreadable. The journal itself is then read, and reports its own faults. */
  async read(): Promise<readonly Entry[]> {
    try {
      const stored = await this.#objects.read(this.#name);
      return stored === null ? [] : copySchema.parse(JSON.parse(stored.body)).entries;
    } catch {
      return [];
    }
  }

  write(entries: readonly unknown[]): Promise<void> {
    return this.#objects.put(this.#name, JSON.stringify({ version: 1, entries }));
  }
}
