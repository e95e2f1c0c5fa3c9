import type { S3Client } from '@aws-sdk/client-s3';
import { tryParseJson } from '@moult/service';
import { z } from 'zod';
import { type ObjectLocation, Objects, unchangedSince } from './objects.js';

/** A log's entries as they were read from S3, oldest first. The next write is conditional on the ETag. */
export interface LogHistory<Entry> {
  readonly entries: readonly Entry[];
  readonly etag: string | null;
}

/** A short list of entries in one object, which grows by compare-and-set. */
export class ObjectLog<Entry> {
  readonly #objects: Objects;
  readonly #name: string;
  readonly #entry: z.ZodType<Entry>;

  constructor(s3: S3Client, place: ObjectLocation, name: string, entry: z.ZodType<Entry>) {
    this.#objects = new Objects(s3, place);
    this.#name = name;
    this.#entry = entry;
  }

  /** Throws an Error that names the object if it is damaged. */
  async read(): Promise<LogHistory<Entry>> {
    const stored = await this.#objects.read(this.#name);
    if (stored === null) return { entries: [], etag: null };
    const document = z.object({ version: z.literal(1), entries: z.array(this.#entry) });
    const parsed = document.safeParse(tryParseJson(stored.body));
    if (parsed.success) return { entries: parsed.data.entries, etag: stored.etag };
    throw new Error(`${this.#objects.name(this.#name)} cannot be read: ${z.prettifyError(parsed.error)}`);
  }

  /** Appends an entry. Returns `taken` if another entry was added since `after` was read. */
  async append(entry: Entry, after: LogHistory<Entry>): Promise<'written' | 'taken'> {
    const body = JSON.stringify({ version: 1, entries: [...after.entries, entry] });
    const outcome = await this.#objects.write(this.#name, body, unchangedSince(after));
    return outcome === 'written' ? 'written' : 'taken';
  }
}
