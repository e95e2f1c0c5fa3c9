import { isSealed } from '../plan/hash.js';
import { checked, checksAfter } from './check-progress.js';
import type { Entry, Fact } from './fact.js';
import { IllegalFact } from './illegal-fact.js';
import { readMemberMs } from './member-timeout.js';
import { nextPhase } from './phase-transitions.js';
import type { Progress } from './progress.js';
import { effectDone, effectIntended, stepPassed, stepReopened, stepStarted } from './step-transitions.js';
import { noteFailedUndo } from './undos.js';

type Transition<Kind extends Fact['kind']> = (
  progress: Progress,
  fact: Extract<Fact, { readonly kind: Kind }>,
  entry: Entry,
) => Progress;

/** For each kind of journal event, the function that validates it and applies it to the run's progress. */
const transitions: { readonly [Kind in Fact['kind']]: Transition<Kind> } = {
  'plan-accepted': (progress, { plan }, entry) => {
    // Only the exact plan that was approved may run, even if the journal was edited manually.
    if (!isSealed(plan)) throw new IllegalFact(entry, 'the plan does not match its hash');
    return { ...progress, plan, acceptedAt: entry.at, ...(plan.undosLeft && { undos: plan.undosLeft }) };
  },
  'runner-attached': (progress, { epoch }, entry) => {
    // Each new lease holder has a higher epoch, so a lower one belongs to a runner that has lost the lease.
    if (epoch <= (progress.runner?.epoch ?? 0))
      throw new IllegalFact(entry, 'a runner with a newer lease has taken over the run');
    return { ...progress, runner: { by: entry.by, epoch }, attachedAt: entry.at };
  },
  'step-started': stepStarted,
  'effect-intended': effectIntended,
  'effect-done': effectDone,
  'step-passed': stepPassed,
  'step-reopened': stepReopened,
  checked,
  'deadlines-raised': (progress, fact) => {
    const memberMs = readMemberMs(fact);
    return memberMs === undefined
      ? { ...progress, deadlinesMs: { ...progress.deadlinesMs, ...fact.deadlinesMs } }
      : { ...progress, memberMs: Math.max(memberMs, progress.memberMs ?? 0) };
  },
  halted: (progress, fact, entry) => nextPhase(noteFailedUndo(progress), fact, entry),
  paused: nextPhase,
  resumed: nextPhase,
  aborted: nextPhase,
  finished: nextPhase,
};

/** Journal events that only the current runner may record. The others come from an operator, or start a run or a runner. */
const byRunner: ReadonlySet<Fact['kind']> = new Set<Fact['kind']>([
  'step-started',
  'effect-intended',
  'effect-done',
  'step-passed',
  'step-reopened',
  'checked',
  'halted',
  'finished',
]);

/**
 * Applies one journal entry to the progress. The same function validates a fact before it is recorded and when it is replayed.
 * @throws {IllegalFact} if the fact is not valid after the preceding entries.
 */
export function advance(progress: Progress, entry: Entry): Progress {
  const { fact } = entry;
  const expect = (holds: boolean, because: string): void => {
    if (!holds) throw new IllegalFact(entry, because);
  };
  expect(entry.seq === progress.next, `entry ${String(progress.next)} was expected`);
  expect(progress.phase.kind !== 'finished', 'the run is finished');
  expect(
    (progress.plan === null) === (fact.kind === 'plan-accepted'),
    'the plan must be the first entry of a journal, and must appear only once',
  );
  expect(
    !byRunner.has(fact.kind) || entry.by === progress.runner?.by,
    `${entry.by} is not the current runner of this run`,
  );
  const transition = transitions[fact.kind] as Transition<Fact['kind']>;
  return checksAfter(transition({ ...progress, next: progress.next + 1 }, fact, entry), entry);
}

/** Replays journal entries into a run's progress. Every run starts this way, so resuming needs no separate code path. */
export function replay(from: Progress, entries: readonly Entry[]): Progress {
  return entries.reduce(advance, from);
}
