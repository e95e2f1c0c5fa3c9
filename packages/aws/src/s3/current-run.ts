import type { S3Client } from '@aws-sdk/client-s3';
import { tryParseJson } from '@moult/service';
import { z } from 'zod';
import { Objects, type ObjectLocation, unchangedSince } from './objects.js';
import { parseRecord } from './stored-record.js';

/** A cluster's current or most recent run. */
export interface RunRecord {
  /** Name of the journal. */
  readonly run: string;
  readonly intent: 'create' | 'upgrade' | 'heal' | 'scale' | 'rollback' | 'restart';
  readonly release: string;
  readonly by: string;
  /** When the run began (ISO 8601). */
  readonly since: string;
  /** The image that a rollback returns to. Absent if it is unknown, or if the cluster has had no other image. */
  readonly from?: { readonly release: string; readonly imageId: string };
  /** Set if this run changes no node's image. `from` is then carried over from the last run that did. */
  readonly keepsImage?: true;
  /** The operation that began the run. A rotation replaces nodes with the intent `upgrade`, and the restart of an unhealthy member has the intent `heal`. Absent in the runs of earlier versions. */
  readonly purpose?: RunPurpose;
}

const purposes = ['creation', 'repair', 'resize', 'restart', 'rollback', 'rotation', 'upgrade'] as const;

/** The operation that a run belongs to. */
export type RunPurpose = (typeof purposes)[number];

const recordSchema: z.ZodType<RunRecord> = z.object({
  run: z.string().regex(/^[a-z0-9-]+$/),
  // Earlier versions stored the intent `rotation`, together with that purpose.
  intent: z
    .enum(['create', 'upgrade', 'heal', 'scale', 'rollback', 'restart', 'rotation'])
    .transform((intent) => (intent === 'rotation' ? 'upgrade' : intent)),
  release: z.string().min(1),
  by: z.string(),
  since: z.string(),
  from: z.object({ release: z.string().min(1), imageId: z.string().min(1) }).exactOptional(),
  keepsImage: z.literal(true).exactOptional(),
  purpose: z.enum(purposes).exactOptional(),
});

/**
 * The tombstone that `destroy` writes in place of the pointer to the current run. Its content is unique, so that the object's ETag differs
 * from every earlier one.
 */
const noneSchema = z.object({ none: z.string() });

/** The pointer to the current run as it was read from S3. The next write is conditional on its ETag. */
export interface CurrentRun {
  readonly record: RunRecord | null;
  readonly etag: string | null;
}

const name = 'current.json';

/** A pointer in S3 to a cluster's current run. It changes only by compare-and-set, so that only one of two runners can begin a run. */
export class S3CurrentRun {
  readonly #objects: Objects;

  constructor(s3: S3Client, place: ObjectLocation) {
    this.#objects = new Objects(s3, place);
  }

  /** Reads the pointer. Throws an Error that names the object if it is damaged, or was written by a newer Moult. */
  async read(): Promise<CurrentRun> {
    const stored = await this.#objects.read(name);
    if (stored === null) return { record: null, etag: null };
    const where = this.#objects.name(name);
    if (noneSchema.safeParse(tryParseJson(stored.body)).success) {
      // A tombstone may have a later version too.
      parseRecord(where, stored.body, noneSchema);
      return { record: null, etag: stored.etag };
    }
    return { record: parseRecord(where, stored.body, recordSchema).value, etag: stored.etag };
  }

  /** Records that there is no run. Overwritten instead of deleted, so that a stale reader's conditional write fails. */
  async end(since: string): Promise<void> {
    await this.#objects.put(name, JSON.stringify({ none: since }));
  }

  /** Points to a new run, which inherits no unknown key of the last one. Returns `taken` if another run has begun since `after` was read. */
  async begin(next: RunRecord, after: CurrentRun): Promise<'begun' | 'taken'> {
    const written = await this.#objects.write(name, JSON.stringify(next), unchangedSince(after));
    return written === 'written' ? 'begun' : 'taken';
  }

  /**
   * Rewrites the pointer with the same run and a unique `mark`, which readers ignore. That changes its ETag, so that no run that was
   * planned earlier can begin. Returns `taken` if another run began since `after` was read.
   */
  async fence(after: CurrentRun, mark: string): Promise<'fenced' | 'taken'> {
    const stored = await this.#objects.read(name);
    if ((stored?.etag ?? null) !== after.etag) return 'taken';
    // Safety rule: the stored text is extended, because `after.record` lacks its unknown keys.
    const pointer = stored === null ? { none: mark } : z.looseObject({}).parse(tryParseJson(stored.body));
    const body = JSON.stringify({ ...pointer, fence: mark });
    return (await this.#objects.write(name, body, unchangedSince(after))) === 'written' ? 'fenced' : 'taken';
  }
}
