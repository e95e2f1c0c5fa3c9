import type { Prng } from './prng.js';

/** An eventually consistent table, like a cloud API's listing. A write is visible after `staleMs` at the latest. */
export class EventualTable<Row> {
  readonly #past = new Map<string, { readonly at: number; readonly row: Row | null }[]>();
  readonly #staleMs: number;

  constructor(staleMs: number) {
    this.#staleMs = staleMs;
  }

  /** Records a row's new value; null deletes it. */
  write(key: string, row: Row | null, at: number): void {
    const past = this.#past.get(key) ?? [];
    const older = past.findLastIndex((one) => one.at <= at - this.#staleMs);
    const kept = older > 0 ? past.slice(older) : past;
    kept.push({ at, row });
    this.#past.set(key, kept);
  }

  /** Reads every row as of an independent random moment in the last `staleMs`. */
  read(now: number, random: Prng): Row[] {
    const rows: Row[] = [];
    for (const past of this.#past.values()) {
      const last = past.at(-1);
      if (last === undefined) continue;
      // A row that has not changed within `staleMs` cannot be stale, so no random read time is drawn.
      const at = last.at <= now - this.#staleMs ? now : now - random() * this.#staleMs;
      const seen = last.at <= at ? last : past.findLast((one) => one.at <= at);
      if (seen !== undefined && seen.row !== null) rows.push(seen.row);
    }
    return rows;
  }
}
