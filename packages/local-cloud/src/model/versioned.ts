/** One version of a record, and the time (ms) from which Describe calls show it. */
interface Version<T> {
  readonly visibleAt: number;
  readonly value: T | undefined;
}

/** Returns how long a write to a record stays invisible (ms). It is called for every write. */
export type Lag = (id: string) => number;

/**
 * A table with two views: the current state, which actions use, and a lagging one for Describe calls. EC2 "follows an eventual consistency
 * model": https://docs.aws.amazon.com/AWSEC2/latest/DeveloperGuide/eventual-consistency.html
 * Reads are monotonic, so states appear in the order in which they were written.
 */
export class LaggingTable<T> {
  readonly #histories = new Map<string, Version<T>[]>();
  readonly #lag: Lag;
  readonly #now: () => number;

  constructor(lag: Lag, now: () => number) {
    this.#lag = lag;
    this.#now = now;
  }

  /** Returns the current record. */
  get(id: string): T | undefined {
    return this.#histories.get(id)?.at(-1)?.value;
  }

  /** Returns all current records, oldest first. */
  all(): T[] {
    return [...this.#histories.keys()].map((id) => this.get(id)).filter((value) => value !== undefined);
  }

  /** The record as Describe shows it now. */
  findVisible(id: string): T | undefined {
    const history = this.#histories.get(id);
    if (history === undefined) return undefined;
    this.#prune(id, history);
    const first = history[0];
    return first !== undefined && first.visibleAt <= this.#now() ? first.value : undefined;
  }

  /** All records as Describe shows them now, oldest first. */
  listVisible(): T[] {
    return [...this.#histories.keys()]
      .map((id) => this.findVisible(id))
      .filter((value) => value !== undefined);
  }

  /** Writes a record. */
  put(id: string, value: T): void {
    this.#append(id, value);
  }

  /** Writes a record that is visible to Describe calls immediately, for resources that existed before this cloud started. */
  restore(id: string, value: T): void {
    this.#histories.set(id, [{ visibleAt: 0, value }]);
  }

  /** Replaces a record with an updated copy. Does nothing if the record no longer exists. */
  change(id: string, update: (record: T) => T): void {
    const record = this.get(id);
    if (record !== undefined) this.put(id, update(record));
  }

  /** Removes a record; Describe shows it until the lag has passed. */
  remove(id: string): void {
    if (this.get(id) !== undefined) this.#append(id, undefined);
  }

  #append(id: string, value: T | undefined): void {
    const history = this.#histories.get(id) ?? [];
    const previous = history.at(-1)?.visibleAt ?? 0;
    history.push({ visibleAt: Math.max(previous, this.#now() + this.#lag(id)), value });
    this.#histories.set(id, history);
    this.#prune(id, history);
  }

  /** Drops superseded versions, so that memory does not grow with every write. */
  #prune(id: string, history: Version<T>[]): void {
    const now = this.#now();
    while (history[1] !== undefined && history[1].visibleAt <= now) history.shift();
    const only = history[0];
    if (history.length === 1 && only?.value === undefined && (only?.visibleAt ?? 0) <= now) {
      this.#histories.delete(id);
    }
  }
}
