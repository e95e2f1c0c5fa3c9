import type { Moment } from './end-at.js';

/**
 * Two kill points for a step: after its intent is journaled but before its effect, and after the effect but before that is journaled. Use
 * `wait` for a step that has no effect and only waits for the instance.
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
