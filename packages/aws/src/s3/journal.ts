import type { S3Client } from '@aws-sdk/client-s3';
import { type Entry, entrySchema, type Journal } from '@moult/rolling-upgrade/internal';
import { JournalCopy } from './journal-copy.js';
import { Objects, type ObjectLocation } from './objects.js';
import { readInBatches, readsAtOnce } from './read-in-batches.js';
import { parseRecord } from './stored-record.js';

/** Entry numbers are padded to ten digits, so that they sort correctly as text. */
const digits = 10;

/** The entry limit. A run has a few hundred entries; even one that halted and resumed every minute for two months has fewer than this. */
const longestJournal = 100_000;

/**
 * The journal of one run in S3, as one numbered object per entry. Each is written with `If-None-Match`, so exactly one of two concurrent
 * writers succeeds and no entry ever changes.
 */
export class S3Journal implements Journal {
  readonly #objects: Objects;
  readonly #copy: JournalCopy;
  /** The entries that this instance has read or appended, by their numbers. They keep the keys that only a newer Moult knows. */
  readonly #seen = new Map<number, unknown>();
  /** All entries below this number are known to exist. */
  #known = 0;

  readonly #longest: number;

  constructor(s3: S3Client, place: ObjectLocation, longest: number = longestJournal) {
    this.#objects = new Objects(s3, place);
    this.#copy = new JournalCopy(s3, place);
    this.#longest = longest;
  }

  /** Throws an Error that names the object if an entry is missing or damaged, or was written by a newer Moult. */
  async read(from: number): Promise<readonly Entry[]> {
    const names = await this.#objects.list(from === 0 ? '' : nameOf(from - 1), this.#longest - from);
    if (from + names.length > this.#longest)
      throw new Error(
        `The journal ${this.#objects.name('')} has more than ${this.#longest} entries, which is too many for a run.`,
      );
    names.forEach((name, index) => {
      if (name === nameOf(from + index)) return;
      const missing = this.#objects.name(nameOf(from + index));
      throw new Error(
        `The journal is damaged: ${missing} is missing, but ${this.#objects.name(name)} is there.`,
      );
    });
    const copied = names.length > readsAtOnce ? await this.#copy.read() : [];
    const entries = await readInBatches(
      names,
      async (name, index) => copied[from + index] ?? (await this.#readEntry(name, from + index)),
    );
    if (from <= this.#known) this.#known = Math.max(this.#known, from + names.length);
    return entries;
  }

  async append(entry: Entry): Promise<'appended' | 'taken'> {
    // Checks that the previous entry exists, because a gap in the entry numbers would make every later read fail.
    if (entry.seq > this.#known) await this.read(this.#known);
    if (entry.seq > this.#known) throw new Error(`Journal entry ${entry.seq} would leave a gap.`);
    const body = JSON.stringify(entry);
    const outcome = await this.#objects.write(nameOf(entry.seq), body, { kind: 'absent' });
    if (outcome === 'failed') return 'taken';
    this.#known = Math.max(this.#known, entry.seq + 1);
    this.#seen.set(entry.seq, entry);
    // The run has finished whether or not the copy is written.
    if (entry.fact.kind === 'finished') await this.#writeCopy().catch(() => undefined);
    return 'appended';
  }

  async #writeCopy(): Promise<void> {
    if (this.#seen.size < this.#known) await this.read(0);
    await this.#copy.write(Array.from({ length: this.#known }, (_, seq) => this.#seen.get(seq)));
  }

  async #readEntry(name: string, seq: number): Promise<Entry> {
    const where = this.#objects.name(name);
    const stored = await this.#objects.read(name);
    if (stored === null) throw new Error(`The journal is damaged: ${where} was removed while it was read.`);
    const { json, value: entry } = parseRecord(where, stored.body, entrySchema);
    if (entry.seq !== seq) throw new Error(`The journal is damaged: ${where} holds entry ${entry.seq}.`);
    this.#seen.set(seq, json);
    return entry;
  }
}

/** The name of an entry's object in the folder of its run. */
export function nameOf(seq: number): string {
  return `${String(seq).padStart(digits, '0')}.json`;
}
