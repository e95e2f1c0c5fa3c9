import type { Halt } from '../journal/halt.js';
import type { Subject } from '../model/step-name.js';
import { abortToOldRoot, withoutSilences } from './abort-root.js';
import { active, startedExcept, type StopRequest } from './active.js';
import type { Active } from './bound-step.js';
import type { Decided, Decision, Wait, Watch } from './decision.js';
import { decideStep } from './decide-step.js';
import { haltFor } from './halt-for.js';
import { isSafePoint } from './safe-point.js';
import { nodesOut, type Situation } from './site.js';

/** The input of `decide`: the plan, progress and latest observation, the counts of consecutive healthy observations, and any stop request. */
export interface DecideInput extends Situation {
  readonly watch: Watch;
  readonly stop: StopRequest;
  /** In a wave: halts that are not recorded yet, because the wave's other nodes are finished first. */
  readonly heldHalts?: readonly Halt[];
  /** When several nodes are replaced together: those whose call must be retried. They wait until the other nodes have had a chance to act. */
  readonly yielded?: ReadonlySet<Subject>;
}

/**
 * Decides the next action of a run. Pure, total and synchronous: the same input always gives the same decision, and the runner uses no
 * state besides this input.
 */
export function decide(input: DecideInput): Decided {
  const { phase } = input.progress;
  if (phase.kind === 'finished' || phase.kind === 'halted') return stop(phase.kind);
  const back = abortToOldRoot(input, input.watch);
  if (back !== null) return back;
  const [held] = input.heldHalts ?? [];
  if (held !== undefined) return finishWaveOrHalt(input, held);
  const subjects = active(input, input.stop);
  if (subjects.length === 0) return { decision: finalDecision(input), watch: {} };
  // The abort is recorded in the journal, so an interrupted abort can be continued later.
  if (phase.kind === 'aborting' && input.stop === 'safe-point' && isSafePoint(input))
    return { decision: { kind: 'stop', because: 'interrupted' }, watch: {} };
  return firstDecision(input, subjects);
}

/** Safety rule: no further node is taken down, and the run halts once no other node of the wave can make progress. */
function finishWaveOrHalt(input: DecideInput, first: Halt): Decided {
  const halted = (input.heldHalts ?? []).map(({ subject }) => subject);
  const others = startedExcept(input, halted);
  if (others.length > 0) return firstDecision(input, others);
  return { decision: { kind: 'halt', halt: haltFor(input, first) }, watch: {} };
}

/** Returns the decision of the first node that can make progress, or a wait if none can. */
function firstDecision(input: DecideInput, subjects: readonly Active[]): Decided {
  let watch: Watch = withoutSilences(input.watch);
  const waits: Wait[] = [];
  const hasCurrentNode = subjects.some(({ turn }) => turn === 'now');
  for (const subject of subjects) {
    if (input.yielded?.has(subject.subject) === true) continue;
    const decided = decideStep(input, subject, watch);
    watch = decided.watch;
    const { decision } = decided;
    if (decision.kind === 'wait') waits.push(...decision.waits);
    // If an instance that was launched early for a later node fails, the current node continues. The run halts only when it reaches that
    // later node.
    else if (decision.kind === 'halt' && subject.turn === 'ahead' && hasCurrentNode)
      waits.push(deferredHalt(decision));
    else return decided;
  }
  return { decision: { kind: 'wait', waits }, watch };
}

function finalDecision(input: DecideInput): Decision {
  const { phase } = input.progress;
  const left = nodesOut(input);
  if (phase.kind === 'aborting') return { kind: 'finish', outcome: 'aborted', left };
  if (phase.kind === 'paused') return { kind: 'stop', because: 'paused' };
  return input.stop === 'safe-point'
    ? { kind: 'stop', because: 'interrupted' }
    : { kind: 'finish', outcome: 'done', left };
}

function deferredHalt({ halt }: Extract<Decision, { kind: 'halt' }>): Wait {
  return { subject: halt.subject, step: halt.step, for: halt.evidence };
}

function stop(because: 'finished' | 'halted'): Decided {
  return { decision: { kind: 'stop', because }, watch: {} };
}
