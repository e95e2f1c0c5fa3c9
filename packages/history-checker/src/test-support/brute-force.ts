import type { Operation, Value } from '../history/operation.js';

/**
 * A reference checker that tries every order of every subset of unanswered operations and shares no code with the real search. Suitable for
 * one key and up to about eight operations.
 */
export function isLinearizableByBruteForce(operations: readonly Operation[], initial: Value): boolean {
  const relevant = operations.filter(
    ({ outcome, kind }) => outcome !== 'failed' && !(kind === 'read' && outcome === 'unknown'),
  );
  return continueFrom(relevant, initial);
}

function continueFrom(left: readonly Operation[], value: Value): boolean {
  if (left.every(({ outcome }) => outcome === 'unknown')) return true;
  return left.some((operation) => {
    const mustWait = left.some((other) => other.outcome === 'ok' && other.end < operation.start);
    if (mustWait) return false;
    const after = apply(operation, value);
    if (after === undefined) return false;
    return continueFrom(
      left.filter((other) => other !== operation),
      after,
    );
  });
}

/** Returns the register's value after the operation, or `undefined` if the response contradicts the previous value. */
function apply(operation: Operation, value: Value): Value | undefined {
  if (operation.kind === 'read') {
    return operation.outcome === 'ok' && operation.returned !== value ? undefined : value;
  }
  if (operation.kind === 'write') return operation.value;
  const matches = operation.expected === value;
  if (operation.outcome === 'ok' && operation.returned !== matches) return undefined;
  return matches ? operation.value : value;
}
