import type { Value } from '../history/operation.js';
import { type Call, type Effect, isOpen, neededBy } from './call.js';
import { countObservers, countWriters } from './count-values.js';

/**
 * The state of one key during the linearizability search: its current value, and the operations that still have to observe each value. It
 * rules out impossible orders earlier than timestamps alone would.
 */
export class Register {
  #value: Value;
  /** Maps values to integers, because values may be long and are compared often as part of a search state. */
  readonly #numbers: ReadonlyMap<Value, number>;
  readonly #writers: ReadonlyMap<Value, number>;
  /** For each value, the number of completed calls that still have to observe it. */
  readonly #waiting: Map<Value, number>;

  constructor(calls: readonly Call[], initial: Value) {
    this.#value = initial;
    this.#writers = countWriters(calls, initial);
    this.#waiting = countObservers(calls);
    this.#numbers = new Map([...this.#writers.keys()].map((value, index) => [value, index]));
  }

  get value(): Value {
    return this.#value;
  }

  /** The integer that represents the current value. */
  get number(): number {
    return this.#numbers.get(this.#value) ?? -1;
  }

  /** Whether the call is read-only and consistent with the current value. */
  agrees({ effect }: Call): boolean {
    if (effect.kind === 'observe') return effect.value === this.#value;
    return effect.kind === 'differ' && effect.value !== this.#value;
  }

  /**
   * Whether this operation may change the key's value next. A value that is written only once must not be overwritten until every operation
   * that observed it is in the order. This rule makes histories with unique values cheap to check.
   */
  admits(call: Call): boolean {
    const { effect } = call;
    if (effect.kind !== 'set' && effect.kind !== 'swap') return false;
    if (effect.kind === 'swap' && effect.expected !== this.#value) return false;
    if (this.#writers.get(this.#value) !== 1 || effect.value === this.#value) return true;
    const itself = effect.kind === 'swap' && !isOpen(call) ? 1 : 0;
    return (this.#waiting.get(this.#value) ?? 0) === itself;
  }

  /** Applies a call to the register. The caller must first check it with `agrees` or `admits`. */
  place(call: Call): void {
    this.#count(call, -1);
    this.#value = after(call.effect, this.#value);
  }

  /** Undoes the last placed call; `before` is the register's previous value. */
  takeBack(call: Call, before: Value): void {
    this.#count(call, 1);
    this.#value = before;
  }

  #count(call: Call, change: number): void {
    const needed = neededBy(call);
    if (needed === undefined || isOpen(call)) return;
    this.#waiting.set(needed, (this.#waiting.get(needed) ?? 0) + change);
  }
}

function after(effect: Effect, value: Value): Value {
  return effect.kind === 'set' || effect.kind === 'swap' ? effect.value : value;
}
