import type { Moment } from './end-at.js';

/**
 * The two points at which a test kills the runner during a step: just before the step's action, and just after it but before the journal
 * records the result. Use `wait` for a step that changes nothing and only waits for the instance.
 */
export function killsAround(step: string, does: 'effect' | 'wait' = 'effect'): readonly Moment[] {
  const [before, after] =
    does === 'effect'
      ? (['effect-intended', 'effect-done'] as const)
      : (['step-started', 'step-passed'] as const);
  return [
    { when: 'written', fact: before, step, signal: 'SIGKILL' },
    { when: 'not-yet-written', fact: after, step, signal: 'SIGKILL' },
  ];
}
