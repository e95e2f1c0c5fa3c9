import type { S3Client } from '@aws-sdk/client-s3';
import { z } from 'zod';
import { type ObjectLocation, Objects, unchangedSince } from './objects.js';
import { parseRecord } from './stored-record.js';

/** A log's entries as they were read from S3, oldest first. The next write is conditional on the ETag. */
export interface LogHistory<Entry> {
  readonly entries: readonly Entry[];
  readonly etag: string | null;
}

/** A log with its entries as they are stored, including the keys that this version does not know. */
const storedSchema = z.looseObject({ version: z.literal(1), entries: z.array(z.unknown()) });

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

  /** Throws an Error that names the object if it is damaged, or was written by a newer Moult. */
  async read(): Promise<LogHistory<Entry>> {
    const stored = await this.#objects.read(this.#name);
    if (stored === null) return { entries: [], etag: null };
    const document = z.object({ version: z.literal(1), entries: z.array(this.#entry) });
    const { entries } = parseRecord(this.#objects.name(this.#name), stored.body, document).value;
    return { entries, etag: stored.etag };
  }

  /** Appends an entry, and leaves the rest of the object as it is stored. Returns `taken` if another entry was added since `after` was read. */
  async append(entry: Entry, after: LogHistory<Entry>): Promise<'written' | 'taken'> {
    const stored = await this.#objects.read(this.#name);
    if ((stored?.etag ?? null) !== after.etag) return 'taken';
    const log =
      stored === null
        ? { version: 1, entries: [] }
        : parseRecord(this.#objects.name(this.#name), stored.body, storedSchema).value;
    const body = JSON.stringify({ ...log, entries: [...log.entries, entry] });
    const outcome = await this.#objects.write(this.#name, body, unchangedSince(after));
    return outcome === 'written' ? 'written' : 'taken';
  }
}
