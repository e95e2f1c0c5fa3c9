import { type CheckId, checkKey, type CheckPoint } from '../model/check.js';
import type { Entry, Fact } from './fact.js';
import type { CheckState, Progress } from './progress.js';

/** The last journaled state of a check. Undefined if it has none. */
export function checkStateOf({ checks }: Progress, check: CheckId): CheckState | undefined {
  return checks?.[checkKey(check)];
}

/** Applies a check's result. Time spent in a blocking check does not count against the deadlines of steps. */
export function checked(
  progress: Progress,
  fact: Extract<Fact, { kind: 'checked' }>,
  entry: Entry,
): Progress {
  const { check, result, says } = fact;
  const next = withState(progress, check, { point: check.at, result, says, by: entry.by, at: entry.at });
  const hasBlocked = result !== 'wait' && check.at !== 'bake' && check.at !== 'run-halt';
  return hasBlocked ? { ...next, resumedAt: entry.at } : next;
}

/** Updates the state of the checks for an entry that is not a check result. */
export function checksAfter(progress: Progress, { fact, by, at }: Entry): Progress {
  // When a process takes over the run, discard the results of checks before a node or a conversion, because they may be hours old.
  if (fact.kind === 'runner-attached') {
    const stops =
      progress.phase.kind === 'halted' || progress.phase.kind === 'paused' ? [] : (['run-halt'] as const);
    return without(progress, ['before-node', 'before-conversion', ...stops]);
  }
  if (fact.kind === 'halted') return without(progress, ['run-halt']);
  if (fact.kind === 'aborted') return without(progress, ['run-end']);
  if (fact.kind === 'paused') {
    const { check, because: says } = fact;
    const paused = without(progress, ['run-halt']);
    return check === undefined
      ? paused
      : withState(paused, check, { point: check.at, result: 'paused', says, by, at });
  }
  if (fact.kind !== 'resumed' || progress.checks === undefined) return progress;
  const states = Object.entries(progress.checks).map(([key, state]): [string, CheckState] => [
    key,
    state.result === 'paused' ? { ...state, result: 'resumed', says: fact.because, by, at } : state,
  ]);
  return { ...progress, checks: Object.fromEntries(states) };
}

function withState(progress: Progress, check: CheckId, state: CheckState): Progress {
  return { ...progress, checks: { ...progress.checks, [checkKey(check)]: state } };
}

/** Discards the results of the checks that run at `points`. The results `paused` and `resumed` are kept until their check has run again. */
function without(progress: Progress, points: readonly CheckPoint[]): Progress {
  if (progress.checks === undefined) return progress;
  const kept = Object.entries(progress.checks).filter(
    ([, { point, result }]) => !points.includes(point) || result === 'paused' || result === 'resumed',
  );
  return { ...progress, checks: Object.fromEntries(kept) };
}
