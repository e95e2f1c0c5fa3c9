import { isDeepStrictEqual } from 'node:util';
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

interface StoredLog {
  readonly log: z.infer<typeof storedSchema>;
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
    const stored = await this.#readStored();
    return stored.etag === after.etag ? this.#extend(stored, [entry]) : 'taken';
  }

  /** Appends the entries of another log that this one lacks, as they are stored. Returns `taken` if this log has changed meanwhile. */
  async appendMissing(source: ObjectLog<Entry>): Promise<'written' | 'taken'> {
    const [own, other] = [await this.#readStored(), await source.#readStored()];
    const missing = other.log.entries.filter(
      (entry) => !own.log.entries.some((known) => isDeepStrictEqual(known, entry)),
    );
    return missing.length === 0 ? 'written' : this.#extend(own, missing);
  }

  async #readStored(): Promise<StoredLog> {
    const stored = await this.#objects.read(this.#name);
    if (stored === null) return { log: { version: 1, entries: [] }, etag: null };
    const log = parseRecord(this.#objects.name(this.#name), stored.body, storedSchema).value;
    return { log, etag: stored.etag };
  }

  async #extend(stored: StoredLog, entries: readonly unknown[]): Promise<'written' | 'taken'> {
    const body = JSON.stringify({ ...stored.log, entries: [...stored.log.entries, ...entries] });
    const outcome = await this.#objects.write(this.#name, body, unchangedSince(stored));
    return outcome === 'written' ? 'written' : 'taken';
  }
}
