import type { Halt } from '../journal/halt.js';
import type { Subject } from '../model/step-name.js';
import { abortToOldRoot, withoutSilences } from './abort-root.js';
import { type Active, active, begunBesides, type StopWish } from './active.js';
import type { Decided, Decision, Wait, Watch } from './decision.js';
import { decideStep } from './decide-step.js';
import { haltFor } from './halt-for.js';
import { isSafePoint } from './safe-point.js';
import { nodesOut, type Situation } from './site.js';

/** What `decide` is given: the situation, the streaks watched so far, and whether the operator wants to stop. */
export interface DecideInput extends Situation {
  readonly watch: Watch;
  readonly wish: StopWish;
  /** In a wave: the halts that are not recorded yet, because the wave's other nodes are brought back first. */
  readonly heldHalts?: readonly Halt[];
  /** In a wave: the nodes whose call has to be repeated, and that wait until the others have had their turn. */
  readonly yielded?: ReadonlySet<Subject>;
}

/**
 * What happens next. Pure, total and synchronous: the same input gives the same decision, and a run holds no other
 * knowledge. Everything it may answer is in `Decision`; everything it rests on is in its argument.
 */
export function decide(input: DecideInput): Decided {
  const { phase } = input.progress;
  if (phase.kind === 'finished' || phase.kind === 'halted') return stop(phase.kind);
  const back = abortToOldRoot(input, input.watch);
  if (back !== null) return back;
  const [held] = input.heldHalts ?? [];
  if (held !== undefined) return beforeHalting(input, held);
  const subjects = active(input, input.wish);
  if (subjects.length === 0) return { decision: atTheEnd(input), watch: {} };
  // An abort is in the journal: whoever stops it goes on with it later.
  if (phase.kind === 'aborting' && input.wish === 'safe-point' && isSafePoint(input))
    return { decision: { kind: 'stop', because: 'interrupted' }, watch: {} };
  return firstThatMoves(input, subjects);
}

/** Safety rule: no further node is taken down, and the run halts when no other node of the wave can get any further. */
function beforeHalting(input: DecideInput, first: Halt): Decided {
  const halted = (input.heldHalts ?? []).map(({ subject }) => subject);
  const others = begunBesides(input, halted);
  if (others.length > 0) return firstThatMoves(input, others);
  return { decision: { kind: 'halt', halt: haltFor(input, first) }, watch: {} };
}

/** Subjects are asked in turn; the first that can do something does, and only if none can, all wait. */
function firstThatMoves(input: DecideInput, subjects: readonly Active[]): Decided {
  let watch: Watch = withoutSilences(input.watch);
  const waits: Wait[] = [];
  const isAnyoneInHand = subjects.some(({ turn }) => turn === 'now');
  for (const subject of subjects) {
    if (input.yielded?.has(subject.subject) === true) continue;
    const decided = decideStep(input, subject, watch);
    watch = decided.watch;
    const { decision } = decided;
    if (decision.kind === 'wait') waits.push(...decision.waits);
    // What boots ahead never stops the node in hand: its own turn will say what is wrong.
    else if (decision.kind === 'halt' && subject.turn === 'ahead' && isAnyoneInHand)
      waits.push(troubleAhead(decision));
    else return decided;
  }
  return { decision: { kind: 'wait', waits }, watch };
}

function atTheEnd(input: DecideInput): Decision {
  const { phase } = input.progress;
  const left = nodesOut(input);
  if (phase.kind === 'aborting') return { kind: 'finish', outcome: 'aborted', left };
  if (phase.kind === 'paused') return { kind: 'stop', because: 'paused' };
  return input.wish === 'safe-point'
    ? { kind: 'stop', because: 'interrupted' }
    : { kind: 'finish', outcome: 'done', left };
}

function troubleAhead({ halt }: Extract<Decision, { kind: 'halt' }>): Wait {
  return { subject: halt.subject, step: halt.step, for: halt.evidence };
}

function stop(because: 'finished' | 'halted'): Decided {
  return { decision: { kind: 'stop', because }, watch: {} };
}
