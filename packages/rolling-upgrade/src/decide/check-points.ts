import { checkStateOf } from '../journal/check-progress.js';
import { haltCause } from '../journal/halt.js';
import { subjectOf } from '../journal/progress.js';
import type { CheckId, PlannedCheck } from '../model/check.js';
import { closing } from '../model/step-name.js';
import type { Move } from '../plan/plan.js';
import { nextMove } from './active.js';
import { halfConverted } from './data-site.js';
import type { Decision } from './decision.js';
import { nodesOut, type Situation, unfinished, waveOf } from './site.js';

/** A point in a run at which user-defined checks may be due. */
export type Occasion = Omit<CheckId, 'name'>;

/** The check points that need a result before `decision` is carried out, in order. Checks at `bake` never block it. Pure. */
export function occasionsBefore(situation: Situation, decision: Decision): readonly Occasion[] {
  const { plan, progress } = situation;
  // Safety rule: no check blocks a run while a node is down, or while members have data of different versions.
  if (nodesOut(situation).length > 0) return baking(situation);
  if (halfConverted(situation) !== null || !canWait(decision)) return [];
  const end: readonly Occasion[] = decision.kind === 'finish' ? [{ at: 'run-end' }] : [];
  if (plan.checks === undefined || progress.phase.kind !== 'running') return end;
  const replaced = plan.moves.filter((move) => isReplaced(situation, move));
  return [
    { at: 'run-start' },
    ...replaced.map(({ node }): Occasion => ({ at: 'after-node', node })),
    ...upcoming(situation),
    ...end,
  ];
}

/** Whether a check is configured to run at this point. Pure. */
export function appliesTo(check: PlannedCheck, { at, node }: Occasion, situation: Situation): boolean {
  if (!check.at.includes(at)) return false;
  if (at !== 'after-node' || check.nodes === undefined) return true;
  const { moves, conversion } = situation.plan;
  const replaced = moves.filter((move) => isReplaced(situation, move));
  const own = replaced.find((move) => move.node === node);
  const wave = own === undefined ? [] : waveOf(moves, own);
  if (wave.at(-1)?.node !== node || !wave.every((move) => replaced.includes(move))) return false;
  if (check.nodes === 'first' && replaced.length > wave.length) return false;
  // A check between nodes is skipped once every node is replaced, unless a data conversion follows. Its results for earlier nodes are
  // already in the journal.
  return replaced.length < moves.length || conversion?.way === 'forth';
}

/**
 * Whether the run must pause instead of carrying out `decision`, because the plan requires user-defined checks (`lacking`) that this
 * process was not configured with. Pure.
 */
export function needsChecks(
  lacking: readonly PlannedCheck[],
  situation: Situation,
  decision: Decision,
): boolean {
  const { progress } = situation;
  if (lacking.length === 0 || progress.phase.kind !== 'running') return false;
  // Checks do not run between nodes that are replaced together (a wave), so a missing check pauses the run before any further node is
  // stopped.
  if (decision.kind === 'act' && decision.step === 'take-down')
    return subjectOf(progress, decision.subject).stage === 'before';
  const isOwed = (check: PlannedCheck, occasion: Occasion): boolean =>
    appliesTo(check, occasion, situation) &&
    checkStateOf(progress, { name: check.name, ...occasion })?.result !== 'continue';
  return occasionsBefore(situation, decision).some((occasion) =>
    occasion.at === 'after-node'
      ? lacking.some((check) => isOwed(check, occasion))
      : occasion.at === 'before-node' || occasion.at === 'before-conversion',
  );
}

/**
 * Whether a decision can be deferred until checks have run. Passing or repeating a step, stopping, and halting on a failure cannot. A halt
 * on an expired deadline can, because a check may have used up the time.
 */
function canWait(decision: Decision): boolean {
  if (decision.kind === 'halt') return haltCause(decision.halt) === 'deadline-exceeded';
  return decision.kind !== 'stop' && decision.kind !== 'pass' && decision.kind !== 'reopen';
}

/** A node that was rolled back to its old root volume is healthy, but does not count as replaced. */
function isReplaced({ progress }: Situation, { node }: Move): boolean {
  const { stage, root } = subjectOf(progress, node);
  return stage === 'proven' && (root?.course ?? 'forth') === 'forth';
}

function baking({ plan, progress }: Situation): readonly Occasion[] {
  if (plan.checks === undefined || progress.phase.kind !== 'running') return [];
  const move = plan.moves.find(({ node }) => subjectOf(progress, node).steps.prove?.kind === 'started');
  return move === undefined ? [] : [{ at: 'bake', node: move.node }];
}

function upcoming(situation: Situation): readonly Occasion[] {
  const { plan, progress } = situation;
  const left = unfinished(situation);
  const next = nextMove(situation, left);
  if (next === undefined) {
    const step = subjectOf(progress, closing).steps['convert-data'];
    const isAhead = plan.conversion?.way === 'forth' && (step === undefined || step.kind === 'started');
    return isAhead ? [{ at: 'before-conversion' }] : [];
  }
  return waveOf(left, next)
    .filter(({ node }) => subjectOf(progress, node).stage === 'before')
    .map(({ node }) => ({ at: 'before-node', node }));
}
