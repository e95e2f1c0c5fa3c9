import type { Value } from '../history/operation.js';
import { type Call, isOpen, neededBy, writtenBy } from './call.js';
import { countWriters } from './count-values.js';

/**
 * Resolves open calls (unknown outcome) whose outcome follows from the history, because each open call doubles the search space. The result
 * is linearizable if and only if the input is:
 *
 * - If a completed call observed a value with only one possible writer, that writer took effect before the response.
 * - A write whose value is never observed can be dropped, unless it may explain a failed comparison. An open compare-and-set can only
 * explain failed comparisons that expected the value it replaces.
 */
export function settle(calls: readonly Call[], initial: Value): Call[] {
  let settled = [...calls];
  if (!settled.some(isOpen)) return settled;
  // The loop terminates: every round but the last resolves or drops at least one operation of unknown outcome.
  for (;;) {
    const next = dropUnobservedWrites(closeObservedWrites(settled, initial));
    if (next.length === settled.length && next.every((call, index) => call === settled[index])) return next;
    settled = next;
  }
}

function closeObservedWrites(calls: readonly Call[], initial: Value): Call[] {
  const writers = countWriters(calls, initial);
  const seenAt = new Map<Value, number>();
  for (const call of calls) {
    const value = neededBy(call);
    if (value === undefined || isOpen(call)) continue;
    seenAt.set(value, Math.min(seenAt.get(value) ?? Infinity, call.end));
  }
  return calls.map((call) => {
    const value = writtenBy(call);
    if (value === undefined || !isOpen(call) || writers.get(value) !== 1) return call;
    const end = seenAt.get(value);
    // The write must have ended when its value was first observed, but not before its own start. If the value was observed earlier, the
    // search finds that no valid order exists.
    return end === undefined ? call : { ...call, end: Math.max(call.start, end) };
  });
}

function dropUnobservedWrites(calls: readonly Call[]): Call[] {
  const needed = new Set(calls.map(neededBy));
  const denied = new Set(calls.flatMap(({ effect }) => (effect.kind === 'differ' ? [effect.value] : [])));
  return calls.filter((call) => {
    const { effect } = call;
    if (!isOpen(call) || needed.has(writtenBy(call))) return true;
    return effect.kind === 'swap' ? denied.has(effect.expected) : denied.size > 0;
  });
}
