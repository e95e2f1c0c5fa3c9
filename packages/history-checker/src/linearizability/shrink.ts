import type { Value } from '../history/operation.js';
import { type Call, neededBy, precedes, writtenBy } from './call.js';
import type { Decide } from './decide-calls.js';

/**
 * Minimizes a counterexample by removing calls while the rest remains non-linearizable. Removals preserve soundness: a contradiction in the
 * rest is also one in the whole history (see `without`). Chunks are halved down to single calls, which usually takes a few dozen attempts
 * and at most about 2n + log n.
 */
export function shrink(calls: readonly Call[], decide: Decide): Call[] {
  let rest = [...calls];
  let again = true;
  while (again) {
    again = false;
    for (let size = Math.ceil(rest.length / 2); size >= 1; size = size === 1 ? 0 : Math.ceil(size / 2)) {
      for (let from = 0; from < rest.length;) {
        const candidate = without(rest, new Set(rest.slice(from, from + size)));
        if (candidate.length < rest.length && decide(candidate) === 'none') {
          rest = candidate;
          again = size === 1;
        } else from += size;
      }
    }
    // Removing one operation may make another removable, so repeat the pass, but only if few operations remain.
    again &&= rest.length <= smallEnoughToRepeat;
  }
  return rest;
}

const smallEnoughToRepeat = 200;

/**
 * Removes the given calls and all calls that depend on them: removing a write also removes the calls that observed its value. If the whole
 * is linearizable, the rest is too, in the same order.
 */
function without(calls: readonly Call[], removed: ReadonlySet<Call>): Call[] {
  const gone = new Set(removed);
  const values = new Set<Value>();
  let grown = true;
  while (grown) {
    grown = false;
    for (const call of gone) {
      const value = writtenBy(call);
      if (value !== undefined) values.add(value);
    }
    for (const call of calls) {
      const needed = neededBy(call);
      if (gone.has(call) || needed === undefined || !values.has(needed)) continue;
      gone.add(call);
      grown = true;
    }
  }
  return withoutExplainedRefusals(
    calls.filter((call) => !gone.has(call)),
    [...gone].filter((call) => writtenBy(call) !== undefined),
  );
}

/**
 * Keeps a failed comparison (`differ`) only if no removed write can explain it: each one began too late or had been overwritten by a
 * remaining write.
 */
function withoutExplainedRefusals(calls: readonly Call[], writers: readonly Call[]): Call[] {
  const kept = calls.filter((call) => writtenBy(call) !== undefined);
  return calls.filter(
    (observation) =>
      observation.effect.kind !== 'differ' ||
      writers.every(
        (writer) =>
          precedes(observation, writer) ||
          kept.some((later) => precedes(writer, later) && precedes(later, observation)),
      ),
  );
}
