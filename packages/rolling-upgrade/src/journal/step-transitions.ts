import type { StepName } from '../model/step-name.js';
import type { Entry, Fact } from './fact.js';
import { IllegalFact } from './illegal-fact.js';
import {
  attemptOf,
  type Progress,
  type Stage,
  type StepState,
  type SubjectProgress,
  subjectOf,
} from './progress.js';
import { rootAfter } from './root-progress.js';
import { addUndo, removeUndo } from './undos.js';

type FactOf<Kind extends Fact['kind']> = Extract<Fact, { readonly kind: Kind }>;
type StepFact = Extract<Fact, { readonly step: StepName }>;

/** Records the start of a step, from which its deadline is measured. */
export function stepStarted(progress: Progress, fact: FactOf<'step-started'>, entry: Entry): Progress {
  if (stateOf(progress, fact) !== undefined) throw illegal(entry, fact, 'has started already');
  return put(progress, fact, { kind: 'started', at: entry.at });
}

/** Records that a call is about to be made, so from now on it may have happened. It may supersede an effect whose outcome is unknown. */
export function effectIntended(progress: Progress, fact: FactOf<'effect-intended'>, entry: Entry): Progress {
  const before = stateOf(progress, fact);
  if (before === undefined || before.kind === 'passed') throw illegal(entry, fact, 'is not under way');
  requireSameAttempt(progress, fact, entry);
  return put(addUndo(progress, fact.effect), fact, {
    ...before,
    kind: 'intended',
    effect: fact.effect,
    result: {},
  });
}

/** Records the result of a call. */
export function effectDone(progress: Progress, fact: FactOf<'effect-done'>, entry: Entry): Progress {
  const before = stateOf(progress, fact);
  if (before?.kind !== 'intended') throw illegal(entry, fact, 'had no effect under way');
  requireSameAttempt(progress, fact, entry);
  return put(removeUndo(progress, before.effect), fact, {
    ...before,
    kind: 'acted',
    answeredAt: entry.at,
    result: fact.result,
  });
}

/** Records that all postconditions of a step were observed. */
export function stepPassed(progress: Progress, fact: FactOf<'step-passed'>, entry: Entry): Progress {
  const before = stateOf(progress, fact);
  if (before === undefined || before.kind === 'passed') throw illegal(entry, fact, 'is not under way');
  const { effect, result } = before.kind === 'started' ? { effect: null, result: {} } : before;
  return put(progress, fact, {
    kind: 'passed',
    at: entry.at,
    effect,
    result: fact.result === undefined ? result : { ...result, ...fact.result },
  });
}

/** Resets a step and every step recorded after it. Their results are then either observed again or redone. */
export function stepReopened(progress: Progress, fact: FactOf<'step-reopened'>, entry: Entry): Progress {
  const subject = subjectOf(progress, fact.subject);
  const undone = subject.steps[fact.step];
  if (undone === undefined) throw illegal(entry, fact, 'was never taken');
  if (fact.attempt !== attemptOf(subject, fact.step) + 1)
    throw illegal(entry, fact, 'must number its attempts consecutively');
  const names = Object.keys(subject.steps) as StepName[];
  const kept = names.slice(0, names.indexOf(fact.step)).map((name) => [name, subject.steps[name]]);
  const root = rootAfter(subject.root, fact, { effect: null, result: {} });
  return withSubject({ ...progress, phase: phaseAfterReopening(progress, fact.step) }, fact.subject, {
    stage: stageAfterReopening(subject, fact.step),
    steps: Object.fromEntries(kept) as SubjectProgress['steps'],
    attempts: { ...subject.attempts, ...nextAttempts(subject, fact.step), [fact.step]: fact.attempt },
    forgiven: subject.forgiven,
    first:
      undone.kind === 'started' || undone.effect === null
        ? subject.first
        : { [fact.step]: undone.effect, ...subject.first },
    ...(root === undefined ? {} : { root }),
  });
}

/** An abort after a halt normally skips the halted node. Once that node is being rolled back to its old root volume, the abort waits for it. */
function phaseAfterReopening({ phase }: Progress, step: StepName): Progress['phase'] {
  return phase.kind === 'aborting' && step === 'replace-root' ? { ...phase, after: null } : phase;
}

/** Whether a node that was taken down runs on its old root volume again, after a rollback or a start by hand, and begins anew. */
function startsOver({ steps }: SubjectProgress, step: StepName): boolean {
  return step === 'save-snapshot' && steps['take-down']?.kind === 'passed';
}

/** A node's stage after one of its steps is reset. A verified node counts as down again, unless the step comes after the health check (`prove`). */
function stageAfterReopening(subject: SubjectProgress, step: StepName): Stage {
  if (startsOver(subject, step)) return 'before';
  const names = Object.keys(subject.steps);
  return subject.stage !== 'proven' || names.indexOf(step) > names.indexOf('prove') ? subject.stage : 'out';
}

/**
 * When a node starts over, every step gets a new attempt number. With the old idempotency tokens, the cloud would return the
 * old snapshots and task.
 */
function nextAttempts(subject: SubjectProgress, step: StepName): SubjectProgress['attempts'] {
  if (!startsOver(subject, step)) return {};
  const names = Object.keys(subject.steps) as StepName[];
  return Object.fromEntries(names.map((name) => [name, attemptOf(subject, name) + 1]));
}

function stateOf(progress: Progress, fact: StepFact): StepState | undefined {
  return subjectOf(progress, fact.subject).steps[fact.step];
}

function put(progress: Progress, fact: StepFact, state: StepState): Progress {
  const subject = subjectOf(progress, fact.subject);
  const stage = stageAfter(subject, fact);
  const root = rootAfter(subject.root, fact, state.kind === 'started' ? { effect: null, result: {} } : state);
  return withSubject(progress, fact.subject, {
    ...subject,
    ...(root === undefined ? {} : { root }),
    stage,
    steps: { ...subject.steps, [fact.step]: state },
  });
}

function withSubject(progress: Progress, name: string, subject: SubjectProgress): Progress {
  return { ...progress, subjects: { ...progress.subjects, [name]: subject } };
}

const outSteps: readonly StepName[] = ['take-down', 'add-member', 'remove-member', 'enter-standby'];

/** A node counts as down as soon as its stop or change of membership is recorded as intended, because the call may have been made. */
function stageAfter({ stage, steps }: SubjectProgress, fact: StepFact): Stage {
  if (outSteps.includes(fact.step) && (fact.kind === 'effect-intended' || fact.kind === 'step-passed'))
    return 'out';
  if (fact.kind !== 'step-passed') return stage;
  if (fact.step === 'exit-standby') return 'before';
  // A group has an instance too many until the old one is terminated, and the cluster has an even number of voters for part of that time.
  return fact.step === ('enter-standby' in steps ? 'retire-old' : 'prove') ? 'proven' : stage;
}

function requireSameAttempt(
  progress: Progress,
  fact: FactOf<'effect-intended' | 'effect-done'>,
  entry: Entry,
): void {
  const attempt = attemptOf(subjectOf(progress, fact.subject), fact.step);
  if (fact.attempt !== attempt) throw illegal(entry, fact, `is in attempt ${String(attempt)}`);
}

function illegal(entry: Entry, fact: StepFact, what: string): IllegalFact {
  return new IllegalFact(entry, `${fact.subject} ${fact.step} ${what}`);
}
