import type { S3Client } from '@aws-sdk/client-s3';
import { tryParseJson } from '@moult/service';
import { z } from 'zod';
import { Objects, type ObjectLocation, unchangedSince } from './objects.js';

/** One event of a finalization. */
export interface FinalizationEntry {
  /** `begun` is written before the change. `abandoned` ends a finalization that was not carried out. */
  readonly kind: 'begun' | 'finished' | 'abandoned';
  /** What the service is finalized to. */
  readonly target: string;
  /** The version that every member ran when it began. */
  readonly serviceVersion: string;
  /** The cluster's last run at the time; null if it had none. */
  readonly run: string | null;
  readonly by: string;
  /** ISO 8601. */
  readonly at: string;
  /** Why it was abandoned. */
  readonly because?: string;
}

/** The entries as they were read, oldest first. The next write is conditional on the ETag. */
export interface FinalizationHistory {
  readonly entries: readonly FinalizationEntry[];
  readonly etag: string | null;
}

const documentSchema = z.object({
  version: z.literal(1),
  entries: z.array(
    z.object({
      kind: z.enum(['begun', 'finished', 'abandoned']),
      target: z.string().min(1),
      serviceVersion: z.string().min(1),
      run: z.string().nullable(),
      by: z.string(),
      at: z.string(),
      because: z.string().exactOptional(),
    }),
  ),
});

/** It is removed with the journals of the runs. Those are folders, so it is never listed as a run. */
const name = 'journal/finalization.json';

/** All finalizations of one cluster, in one object that grows by compare-and-set. */
export class S3FinalizationJournal {
  readonly #objects: Objects;

  constructor(s3: S3Client, place: ObjectLocation) {
    this.#objects = new Objects(s3, place);
  }

  /** Throws an Error that names the object if it is damaged. */
  async read(): Promise<FinalizationHistory> {
    const stored = await this.#objects.read(name);
    if (stored === null) return { entries: [], etag: null };
    const parsed = documentSchema.safeParse(tryParseJson(stored.body));
    if (parsed.success) return { entries: parsed.data.entries, etag: stored.etag };
    throw new Error(`${this.#objects.name(name)} cannot be read: ${z.prettifyError(parsed.error)}`);
  }

  /** `taken`: another entry was added since `after` was read. */
  async append(entry: FinalizationEntry, after: FinalizationHistory): Promise<'written' | 'taken'> {
    const body = JSON.stringify({ version: 1, entries: [...after.entries, entry] });
    return (await this.#objects.write(name, body, unchangedSince(after))) === 'written' ? 'written' : 'taken';
  }
}
