import { canonical } from '../plan/hash.js';
import type { Effect } from '../journal/effect.js';
import { attemptOf, type StepState, subjectOf } from '../journal/progress.js';
import { notApplicable, notYet, type Verdict } from '../journal/verdict.js';
import { spanText } from '../model/time-text.js';
import type { Active, BoundStep } from './bound-step.js';
import type { Decided, Decision, Wait, Watch } from './decision.js';
import { deadlineOf, isOverdue } from './deadline.js';
import { replacementLives } from './gates/replacement.js';
import { haltFor, haltForFailures } from './halt-for.js';
import { putCausesFirst } from './member-causes.js';
import { keyOf, nodeSite, ownerOf, type Situation } from './site.js';
import { advanceBake, isSteady } from './streak.js';

/** Decides the next action for one step of a node or of the cluster. */
export function decideStep(situation: Situation, { subject, step }: Active, watch: Watch): Decided {
  const states = subjectOf(situation.progress, subject).steps;
  const none: Decided = { decision: { kind: 'wait', waits: [] }, watch };
  if (step === null) return none;
  const lost = step.move === null ? noReplacement : replacementLives(nodeSite(situation, step.move));
  if (lost.kind === 'reopen')
    return { decision: goBack(situation, subject, lost), watch: without(watch, subject) };
  if (lost.kind === 'no') return { decision: haltAt(situation, { subject, step: step.name }, [lost]), watch };
  const state = states[step.name];
  // Record the start before waiting for anything, because the deadline is measured from it.
  if (state === undefined)
    return { decision: { kind: 'start', subject, step: step.name }, watch: without(watch, subject) };
  if (step.move !== null && situation.observation.shown?.includes(subject) === false)
    return { decision: { kind: 'wait', waits: [{ subject, step: step.name, for: [notShown] }] }, watch };
  if (step.shownBy === 'a-later-look' && situation.called?.has(keyOf(subject, step.name)) === true)
    return { decision: { kind: 'wait', waits: [{ subject, step: step.name, for: [tooEarly] }] }, watch };
  return settle(situation, subject, { step, state, watch });
}

const noReplacement: Verdict = notApplicable('replacement-lives');

/** An observation taken before a call cannot confirm the call's result, even if it looks like success. */
const tooEarly: Verdict = notYet('a-later-look', 'waiting for an observation after the call');

/** An observation that did not query a node's instances cannot prove that none of them is still writing. */
const notShown: Verdict = notYet('a-later-look', 'waiting for an observation that covers this node');

interface Underway {
  readonly step: BoundStep;
  readonly state: StepState;
  readonly watch: Watch;
}

function settle(situation: Situation, subject: string, { step, state, watch }: Underway): Decided {
  const after = step.after();
  const seen = after.every((verdict) => verdict.kind === 'holds');
  if (seen && step.seen === 'once') {
    return { decision: pass(subject, step, after), watch };
  }
  if (step.seen === 'steadily') return bake(situation, subject, { step, state, watch }, after);
  return { decision: actOrWait(situation, subject, { step, state, after }), watch };
}

function bake(
  situation: Situation,
  subject: string,
  { step, state, watch }: Underway,
  after: readonly Verdict[],
): Decided {
  const open = after.filter((verdict) => verdict.kind !== 'holds');
  const failures = addMemberCauses(situation, subject, open).map(({ says }) => says);
  const streak = advanceBake(watch[subject], failures, situation);
  if (open.length === 0 && isSteady(situation.plan, step.move, streak))
    return { decision: pass(subject, step, after), watch: without(watch, subject) };
  const decision = stay(situation, subject, { step, state, verdicts: after });
  const restarts = streak?.restarts;
  return {
    decision:
      decision.kind === 'wait' && restarts !== undefined
        ? { ...decision, waits: decision.waits.map((wait) => ({ ...wait, restarts })) }
        : decision,
    watch: streak === null ? watch : { ...watch, [subject]: streak },
  };
}

function actOrWait(
  situation: Situation,
  subject: string,
  { step, state, after }: { step: BoundStep; state: StepState; after: readonly Verdict[] },
): Decision {
  const wanted = step.act();
  if (wanted === null || isInEffect(situation, { step, state }, wanted))
    return stay(situation, subject, { step, state, verdicts: after });
  const before = step.before();
  const open = before.every((verdict) => verdict.kind === 'holds');
  // A permanent failure, such as a corrupt snapshot, is not retried.
  const denied = after.some((verdict) => verdict.kind === 'no');
  if (!open || denied)
    return stay(situation, subject, { step, state, verdicts: [...before, ...after.filter(isNo)] });
  // The deadline also applies to a call that keeps being rejected.
  if (isLate(situation, step, state)) return stay(situation, subject, { step, state, verdicts: after });
  const attempt = attemptOf(subjectOf(situation.progress, subject), step.name);
  const again = state.kind === 'intended' && same(state.effect, wanted);
  const halt = again ? haltForFailures(situation, { subject, step: step.name, open: [] }) : null;
  if (halt !== null) return { kind: 'halt', halt };
  return {
    kind: 'act',
    acts: step.acts,
    subject,
    step: step.name,
    attempt,
    effect: wanted,
    intention: again ? 'again' : 'new',
  };
}

/** A step that repeats its call waits this long (ms) for the last one to show, because cloud reads lag. */
const repeatMs = 5_000;

function isInEffect(
  { observation }: Situation,
  { step, state }: Omit<Underway, 'watch'>,
  wanted: Effect,
): boolean {
  if (state.kind !== 'acted' || !same(state.effect, wanted)) return false;
  return !step.repeats || observation.at - (state.answeredAt ?? state.at) < repeatMs;
}

/** A call that is repeated must not restart its step's deadline, or the step would never end. */
function isLate(situation: Situation, { name, repeats }: BoundStep, state: StepState): boolean {
  return isOverdue(situation, name, repeats ? { kind: 'started', at: state.at } : state);
}

/**
 * Handles a step that cannot proceed: waits, repeats an earlier step whose result was undone, or halts on a permanent failure or an expired
 * deadline.
 */
function stay(
  situation: Situation,
  subject: string,
  { step, state, verdicts }: { step: BoundStep; state: StepState; verdicts: readonly Verdict[] },
): Decision {
  const open = verdicts.filter((verdict) => verdict.kind !== 'holds');
  const back = open.find((verdict) => verdict.kind === 'reopen');
  if (back?.kind === 'reopen') return goBack(situation, subject, back);
  if (open.some(isNo)) return haltAt(situation, { subject, step: step.name }, open);
  const halt = haltForFailures(situation, { subject, step: step.name, open });
  if (halt !== null) return { kind: 'halt', halt };
  if (open.length > 0) open.push(...describeWork(situation));
  if (!isLate(situation, step, state))
    return {
      kind: 'wait',
      waits: [{ subject, step: step.name, for: addMemberCauses(situation, subject, open) }],
    };
  const late = step.late();
  if (late?.kind === 'reopen') return goBack(situation, subject, late);
  const deadlineMs = deadlineOf(situation, step.name);
  const because = `${step.name} did not finish within ${spanText(deadlineMs)}`;
  const evidence = late === undefined ? open : [...open, late];
  return { kind: 'halt', halt: haltFor(situation, { subject, step: step.name, because, evidence }) };
}

/** Halts because of the first verdict that cannot change. */
function haltAt(
  situation: Situation,
  at: Pick<Wait, 'step' | 'subject'>,
  evidence: readonly Verdict[],
): Decision {
  const because = evidence.find(isNo)?.says ?? '';
  return { kind: 'halt', halt: haltFor(situation, { ...at, because, evidence }) };
}

/** Repeats an earlier step, or halts once its attempts are exhausted. */
export function goBack(
  situation: Situation,
  subject: string,
  verdict: Verdict & { kind: 'reopen' },
): Extract<Decision, { kind: 'halt' | 'reopen' }> {
  const owner = ownerOf(verdict.from, subject);
  const before = subjectOf(situation.progress, owner);
  const attempt = attemptOf(before, verdict.from) + 1;
  const { maxAttempts } = situation.plan.settings;
  if (attempt - (before.forgiven[verdict.from] ?? 0) <= maxAttempts)
    return { kind: 'reopen', subject: owner, step: verdict.from, attempt, because: verdict.says };
  const because = `${verdict.from} was attempted ${String(maxAttempts)} times: ${verdict.says}`;
  return {
    kind: 'halt',
    halt: haltFor(situation, { subject, step: verdict.from, because, evidence: [verdict] }),
  };
}

function addMemberCauses(
  situation: Situation,
  subject: string,
  open: readonly Verdict[],
): readonly Verdict[] {
  return open.length === 0 ? open : putCausesFirst(situation, subject, open);
}

function describeWork({ work }: Situation): readonly Verdict[] {
  return work?.says.map((says) => notYet('work-finished', says)) ?? [];
}

function isNo(verdict: Verdict): boolean {
  return verdict.kind === 'no';
}

function same(a: Effect, b: Effect): boolean {
  return canonical(a) === canonical(b);
}

function pass(subject: string, step: BoundStep, verdicts: readonly Verdict[]): Decision {
  const says = verdicts.flatMap((verdict) => (verdict.says === '' ? [] : verdict.says)).join('; ');
  const result = step.finds();
  return { kind: 'pass', subject, step: step.name, says, ...(result === undefined ? {} : { result }) };
}

function without(watch: Watch, subject: string): Watch {
  return watch[subject] === undefined
    ? watch
    : Object.fromEntries(Object.entries(watch).filter(([key]) => key !== subject));
}
