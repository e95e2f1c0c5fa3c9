import type { Decision } from '../decide/decision.js';
import { nodesOut, type Situation } from '../decide/site.js';
import type { RunEnd } from './events.js';

/** Converts a decision to stop into the end of the run. */
export function toRunEnd(
  { because }: Decision & { kind: 'stop' },
  run: Pick<Situation, 'plan' | 'progress'>,
): RunEnd {
  const { phase } = run.progress;
  if (phase.kind === 'finished') return phase;
  if (phase.kind === 'halted') return { kind: 'halted', halt: phase.halt };
  if (because === 'paused' && phase.kind === 'paused') return phase;
  return { kind: 'interrupted', at: nodesOut(run).length > 0 ? 'now' : 'safe-point' };
}
