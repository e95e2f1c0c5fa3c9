import { advance, replay } from '../journal/advance.js';
import type { Entry, Fact } from '../journal/fact.js';
import { canonical } from '../plan/hash.js';
import { nothingYet, type Progress } from '../journal/progress.js';
import type { Clock, Ports } from './ports.js';

/**
 * The result of appending a journal event. `recorded`: it is durable. `moved`: another entry came first, such as an operator's request, so
 * decide again. `overtaken`: another runner has taken over, and this one must stop.
 */
export type Recorded =
  | { readonly kind: 'recorded'; readonly entry: Entry }
  | { readonly kind: 'moved' }
  | { readonly kind: 'overtaken'; readonly by: string };

/** How often an append with an unknown outcome is tried before the store is considered unavailable. */
const tries = 5;

/** Appends facts to the journal, and keeps the replayed progress in sync with it. */
export class Recorder {
  readonly #ports: Pick<Ports, 'journal'> & { readonly clock: Clock };
  readonly #by: string;
  #written = 0;
  #progress: Progress = nothingYet;

  constructor(ports: Pick<Ports, 'journal'> & { readonly clock: Clock }, by: string) {
    this.#ports = ports;
    this.#by = by;
  }

  get progress(): Progress {
    return this.#progress;
  }

  /** Reads and applies the entries that others have appended. */
  async catchUp(): Promise<void> {
    this.#progress = replay(this.#progress, await this.#ports.journal.read(this.#progress.next));
  }

  /**
   * Appends a fact unless another writer came first. If the response is lost, the journal is read before retrying, to see whether the entry
   * was stored.
   * @throws {IllegalFact} if the fact is not valid after the recorded ones; the store's error if it stays unreachable.
   */
  async record(fact: Fact): Promise<Recorded> {
    this.#written += 1;
    const { next: seq } = this.#progress;
    const id = `${this.#by}/${String(this.#written)}`;
    const entry: Entry = { seq, id, at: this.#ports.clock.now(), by: this.#by, fact };
    const after = advance(this.#progress, entry);
    for (let attempt = 1; ; attempt += 1) {
      try {
        if ((await this.#ports.journal.append(entry)) === 'appended') {
          this.#progress = after;
          return { kind: 'recorded', entry };
        }
        return await this.#resolveConflict(entry);
      } catch (lost) {
        if (attempt === tries) throw lost;
        const there = await this.#ports.journal.read(seq).catch(() => []);
        if (there.length > 0) return this.#resolveConflict(entry);
      }
    }
  }

  async #resolveConflict(entry: Entry): Promise<Recorded> {
    const attached = this.#progress.runner;
    const before = this.#progress.next;
    const entries = await this.#ports.journal.read(before);
    this.#progress = replay(this.#progress, entries);
    const { runner } = this.#progress;
    if (runner !== null && runner.by !== this.#by && runner.epoch !== attached?.epoch) {
      return { kind: 'overtaken', by: runner.by };
    }
    // Two terminals of one operator can produce the same id, so the whole entry is compared.
    const mine = entries.some((one) => canonical(one) === canonical(entry));
    return mine ? { kind: 'recorded', entry } : { kind: 'moved' };
  }
}
