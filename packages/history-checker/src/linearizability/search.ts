import type { Value } from '../history/operation.js';
import { type Call, isOpen } from './call.js';
import { Budget, type Exhausted, type Limits } from './limits.js';
import { Register } from './register.js';
import { head, Timeline } from './timeline.js';

/**
 * The result of the search for a valid order. `order` lists operations by index; those of unknown outcome that are not listed never took
 * effect.
 */
export type Found =
  | { readonly kind: 'order'; readonly order: readonly number[] }
  | { readonly kind: 'none' }
  | { readonly kind: 'undecided'; readonly exhausted: Exhausted };

/**
 * Searches for an order of one key's calls that respects real time and register semantics. Uses the algorithm of Wing and Gong ("Testing
 * and verifying concurrent objects", 1993) with Lowe's cache of visited configurations ("Testing for linearizability", 2017). It is
 * iterative, so long histories cannot overflow the stack.
 */
export function search(calls: readonly Call[], initial: Value, limits: Limits): Found {
  return new Search(calls, initial, limits).run();
}

interface Placed {
  readonly call: number;
  /** The register's value before this call. */
  readonly before: Value;
  /** True for a read that was added to the order as soon as it matched the value. Undoing only that read would reach no new state. */
  readonly forced: boolean;
}

class Search {
  readonly #calls: readonly Call[];
  readonly #timeline: Timeline;
  readonly #register: Register;
  readonly #budget: Budget;
  readonly #tried = new Set<string>();
  readonly #placed: Placed[] = [];
  /**
   * The number of completed operations that are not in the order yet. At zero the search succeeds, because those of unknown outcome may be
   * left out.
   */
  #missing: number;

  constructor(calls: readonly Call[], initial: Value, limits: Limits) {
    this.#calls = calls;
    this.#timeline = new Timeline(calls);
    this.#register = new Register(calls, initial);
    this.#budget = new Budget(limits);
    this.#missing = calls.filter((call) => !isOpen(call)).length;
  }

  run(): Found {
    this.#placeReads();
    let entry = this.#timeline.after(head);
    while (this.#missing > 0) {
      const exhausted = this.#budget.step();
      if (exhausted !== undefined) return { kind: 'undecided', exhausted };
      const index = this.#timeline.startsAt(entry);
      if (index === undefined) {
        // This entry is the end of an operation that could not be added to the order, so the search must backtrack.
        const back = this.#takeBack();
        if (back === undefined) return { kind: 'none' };
        entry = this.#timeline.after(this.#timeline.startOf(back));
      } else if (this.#tryChange(index)) {
        entry = this.#timeline.after(head);
      } else {
        entry = this.#timeline.after(entry);
      }
    }
    return { kind: 'order', order: this.#placed.map(({ call }) => call) };
  }

  /** Places a write and all reads that then match, unless the resulting state was already visited. */
  #tryChange(index: number): boolean {
    if (!this.#register.admits(this.#call(index))) return false;
    this.#place(index, false);
    this.#placeReads();
    const configuration = this.#configuration();
    if (!this.#tried.has(configuration)) {
      this.#tried.add(configuration);
      this.#budget.configuration();
      return true;
    }
    this.#takeBack();
    return false;
  }

  /**
   * Greedily places every eligible read that matches the register. A read changes nothing, so any valid order that has it later is also
   * valid with it here. One pass is enough, because reads do not affect each other.
   */
  #placeReads(): void {
    let entry = this.#timeline.after(head);
    for (;;) {
      const index = this.#timeline.startsAt(entry);
      if (index === undefined) return;
      const next = this.#timeline.after(entry);
      if (!this.#register.agrees(this.#call(index))) {
        entry = next;
        continue;
      }
      this.#place(index, true);
      // Look up the next entry only now, because the one that followed may have been this read's own end entry, which was just removed.
      entry = this.#timeline.after(entry);
    }
  }

  #place(index: number, forced: boolean): void {
    const call = this.#call(index);
    this.#placed.push({ call: index, before: this.#register.value, forced });
    this.#register.place(call);
    this.#timeline.lift(index);
    if (!isOpen(call)) this.#missing -= 1;
  }

  /** Undoes the last write and the reads after it. Returns that write, or `undefined` if there is none. */
  #takeBack(): number | undefined {
    for (;;) {
      const last = this.#placed.pop();
      if (last === undefined) return undefined;
      const call = this.#call(last.call);
      this.#timeline.unlift(last.call);
      this.#register.takeBack(call, last.before);
      if (!isOpen(call)) this.#missing += 1;
      if (!last.forced) return last.call;
    }
  }

  /**
   * A cache key that identifies the search state exactly: the current value, and the remaining operations that start before the earliest
   * remaining end. No later operation can be in the order yet. It is text, not a hash, because a collision would report a valid history as
   * a violation.
   */
  #configuration(): string {
    let entry = this.#timeline.after(head);
    let text = String(this.#register.number);
    for (;;) {
      const index = this.#timeline.startsAt(entry);
      if (index === undefined) return text;
      text += `,${String(index)}`;
      entry = this.#timeline.after(entry);
    }
  }

  #call(index: number): Call {
    const call = this.#calls[index];
    if (call === undefined)
      throw new RangeError(`no call ${String(index)} in a search of ${String(this.#calls.length)}`);
    return call;
  }
}
