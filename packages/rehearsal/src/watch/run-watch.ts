import type { Entry, Fact, Halt } from '@moult/rolling-upgrade/internal';

/** The upgrade steps from which a node may go down at any moment. Before them, its old instance serves normally. */
const goingDown: readonly string[] = ['hand-over', 'take-down'];

/** Tracks a run from its journal entries, which may come from any source and more than once. */
export class RunWatch {
  readonly #entries = new Map<string, Entry>();
  readonly #replaced = new Set<string>();
  readonly #touched = new Set<string>();
  /** The last halt of the current run, unless it was resumed since. */
  halt: Halt | null = null;
  /** Called immediately whenever the set of nodes being replaced changes. */
  onReplaced: (replaced: ReadonlySet<string>) => void = () => undefined;

  /** Called once for each new entry. */
  onEntry: (entry: Entry) => void = () => undefined;

  /** Processes an entry. Duplicates are ignored. */
  see(entry: Entry): void {
    if (this.#entries.has(entry.id)) return;
    if (entry.fact.kind === 'plan-accepted') this.begin();
    this.#entries.set(entry.id, entry);
    this.onEntry(entry);
    const before = [...this.#replaced].join();
    this.#follow(entry.fact);
    if ([...this.#replaced].join() !== before) this.onReplaced(this.#replaced);
  }

  /** The nodes that are being replaced at this moment. */
  get replaced(): ReadonlySet<string> {
    return this.#replaced;
  }

  /** Every node that was taken down so far, whether or not it has rejoined. */
  get touched(): ReadonlySet<string> {
    return this.#touched;
  }

  /** Whether an entry of this kind has been seen. */
  has(matches: (fact: Fact) => boolean): boolean {
    return [...this.#entries.values()].some(({ fact }) => matches(fact));
  }

  /** Resets the watch for a new run. A node that the previous run left down still counts as being replaced. */
  begin(): void {
    this.#entries.clear();
    this.#touched.clear();
    this.halt = null;
  }

  #follow(fact: Fact): void {
    if (fact.kind === 'step-started' && goingDown.includes(fact.step)) {
      this.#replaced.add(fact.subject);
      this.#touched.add(fact.subject);
    }
    if (fact.kind === 'halted' || fact.kind === 'resumed')
      this.halt = fact.kind === 'halted' ? fact.halt : null;
    if (fact.kind === 'step-passed' && fact.step === 'prove') this.#replaced.delete(fact.subject);
    if (fact.kind === 'finished' && fact.outcome === 'done') this.#replaced.clear();
  }
}
