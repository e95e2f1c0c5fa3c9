import type { Value } from '../history/operation.js';
import { type Call, isOpen, neededBy, precedes, writtenBy } from './call.js';
import type { Contradiction, Explanation, Stale } from './contradiction.js';

/** Finds a read of a value that an acknowledged write had replaced before the read began. */
export function findStaleRead(contradiction: Contradiction): Explanation | undefined {
  const { calls } = contradiction;
  // Keep only acknowledged writes. A write of unknown outcome may have an inferred end time, which differs from the recorded one.
  const changes = calls.filter((call) => call.end === call.operation.end && writtenBy(call) !== undefined);
  return firstStale(contradiction, changes, (change) => {
    const value = writtenBy(change);
    return value === undefined ? undefined : { value, since: [change] };
  });
}

/**
 * Finds a read of an old value after another read returned a newer one. A value is newer if it was written later, or if the other value was
 * written before the earlier read and had been replaced by then.
 */
export function backwards(contradiction: Contradiction): Explanation | undefined {
  const { calls, initial } = contradiction;
  const observations = calls.filter((call) => !isOpen(call) && neededBy(call) !== undefined);
  const writtenLater = (observation: Call) => {
    const value = neededBy(observation);
    if (value === undefined || value === initial) return undefined;
    return { value, since: calls.filter((call) => writtenBy(call) === value) };
  };
  const replacedByThen = (observation: Call) => {
    const value = neededBy(observation);
    return value === undefined ? undefined : { value, since: [observation] };
  };
  const stale =
    firstStale(contradiction, observations, writtenLater) ??
    firstStale(contradiction, observations, replacedByThen);
  return stale === undefined ? undefined : { ...stale, kind: 'went-backwards' };
}

type EvidenceOf = (call: Call) => { readonly value: Value; readonly since: readonly Call[] } | undefined;

/**
 * Finds a read whose value must be older than that of `newer`: all writers of the old value finished before any writer of the new value
 * began, and `newer` finished before the read began.
 */
function firstStale(
  { calls, initial }: Contradiction,
  evidence: readonly Call[],
  proves: EvidenceOf,
): (Stale & { readonly kind: 'stale-read' | 'stale-compare-and-set' }) | undefined {
  for (const seen of calls) {
    const value = isOpen(seen) ? undefined : neededBy(seen);
    if (value === undefined) continue;
    const writers = calls.filter((call) => writtenBy(call) === value);
    if (value !== initial && writers.length === 0) continue;
    for (const newer of evidence) {
      const proof = proves(newer);
      if (proof === undefined || proof.value === value || !precedes(newer, seen)) continue;
      if (!allPrecede(writers, proof.since)) continue;
      const kind = seen.effect.kind === 'swap' ? 'stale-compare-and-set' : 'stale-read';
      return { kind, seen: seen.operation, value, newer: newer.operation, newerValue: proof.value };
    }
  }
  return undefined;
}

function allPrecede(earlier: readonly Call[], later: readonly Call[]): boolean {
  return later.length > 0 && earlier.every((a) => later.every((b) => precedes(a, b)));
}

/** Finds two reads that returned different values although both values were written before either read began. */
export function splitView({ calls, initial }: Contradiction): Explanation | undefined {
  const observations = calls.filter((call) => !isOpen(call) && neededBy(call) !== undefined);
  const writers = (observation: Call) => calls.filter((call) => writtenBy(call) === neededBy(observation));
  for (const one of observations) {
    for (const other of observations) {
      if (neededBy(one) === neededBy(other) || neededBy(other) === initial) continue;
      const written = [...writers(one), ...writers(other)];
      if (!allPrecede(written, [one, other])) continue;
      return { kind: 'split-view', one: one.operation, other: other.operation };
    }
  }
  return undefined;
}
