import type { Entry, Fact } from '@moult/rolling-upgrade/internal';

/** A journal fact that halts, pauses, resumes, aborts or finishes a run. */
export type PhaseFact = Extract<
  Fact,
  { readonly kind: 'halted' | 'paused' | 'resumed' | 'aborted' | 'finished' }
>;

const kinds: ReadonlySet<string> = new Set<PhaseFact['kind']>([
  ...(['halted', 'paused', 'resumed', 'aborted', 'finished'] as const),
]);

/**
 * The latest journal event that halted, paused, resumed, aborted or finished the run; undefined if there is none, as in a run that is in
 * progress or was killed.
 */
export function lastPhase(entries: readonly Entry[]): PhaseFact | undefined {
  return entries.map(({ fact }) => fact).findLast((fact): fact is PhaseFact => kinds.has(fact.kind));
}

/** Whether a run has finished all its work. */
export function isDone(entries: readonly Entry[]): boolean {
  const last = lastPhase(entries);
  return last?.kind === 'finished' && last.outcome === 'done';
}
