import { isFinished, subjectOf } from '../journal/progress.js';
import type { Verdict } from '../journal/verdict.js';
import { findFailure, findServiceFailure, type MemberFailure } from '../model/failures.js';
import type { GateName } from '../model/gate-name.js';
import { answerOf, isHealthyVoter } from '../model/health.js';
import { byNode } from '../model/index-of.js';
import type { MemberProblem } from '../model/problem.js';
import { quorumOf } from '../model/quorum.js';
import { keepsInstances } from '../model/release.js';
import type { StepName, Subject } from '../model/step-name.js';
import { isUnlisted } from '../plan/situation.js';
import { hasLeader, isDescribed } from '../plan/traits.js';
import { findOpenConversion, halfConverted } from './data-site.js';
import { findSilencedMember, listUnfitMembers } from './description-mistakes.js';
import { afterResumeMs } from './gates/service-crash.js';
import { isListed } from './membership.js';
import { excused, expectedMembers, moveOf, replacementOf, type Situation, unfinished } from './site.js';

type Run = Pick<Situation, 'plan' | 'progress'>;

/** Whether the run has stopped a node's member, or will create it, and has not started it yet. Pure. */
export function awaitsStart(run: Run, node: string): boolean {
  const { stage, steps } = subjectOf(run.progress, node);
  if (stage === 'before') return run.plan.forms === 'yes' && run.plan.moves.some((one) => one.node === node);
  return stage === 'out' && !['acted', 'passed'].includes(steps['start-service']?.kind ?? '');
}

/** The members that show a failure in this observation, apart from those that are down because of the run's own work. */
export function listFailedMembers(situation: Situation): readonly MemberFailure[] {
  // A data conversion stops members, and replaces lost instances by itself.
  if (halfConverted(situation) !== null) return [];
  const { plan, progress, observation } = situation;
  const unfit = listUnfitMembers(situation);
  if (unfit.length > 0) return unfit;
  // A member that an operator has just repaired may still report its old problem.
  const isJustCured = observation.at - (progress.curedAt ?? -Infinity) < afterResumeMs;
  const failures = expectedMembers(situation).flatMap((node) => {
    if (isHealthyVoter(observation, node, plan.settings.freshMs)) return [];
    const failure = findNodeFailure(situation, node) ?? findSilencedMember(situation, node);
    if (failure === null || isCuredByRun(situation, failure)) return [];
    if (awaitsStart(situation, node) && !isMachineLost(situation, failure)) return [];
    return isJustCured && !failure.kind.startsWith('instance-') ? [] : failure;
  });
  return plan.forms === 'yes' ? omitEarlyCrashes(situation, failures) : failures;
}

/** Whether a node whose instance the run keeps has lost it. Then none of that node's steps can pass. */
function isMachineLost({ plan }: Run, { kind }: MemberFailure): boolean {
  return keepsInstances(plan) && kind.startsWith('instance-');
}

function findNodeFailure({ plan, progress, observation }: Situation, node: string): MemberFailure | null {
  const { stage } = subjectOf(progress, node);
  const instance = (stage === 'before' ? null : replacementOf(progress, node)) ?? moveOf(plan, node).from;
  const isPeerInPlace = keepsInstances(plan) && stage !== 'out';
  return (
    findFailure(observation, node, instance) ?? (isPeerInPlace ? findServiceFailure(observation, node) : null)
  );
}

/** The run launches a terminated replacement again. While a rebuilt member copies the data, its peers may still report its old state. */
function isCuredByRun({ plan, progress, observation }: Situation, { node, kind }: MemberFailure): boolean {
  const { stage, steps } = subjectOf(progress, node);
  if (stage === 'before' || isFinished(subjectOf(progress, node))) return false;
  const { phase } = progress;
  // An abort after a halt finishes no node.
  if (phase.kind === 'aborting' && phase.after !== null) return false;
  if (kind === 'instance-terminated') return steps.launch !== undefined;
  const isCopying =
    moveOf(plan, node).rebuild === true && answerOf(observation, node, plan.settings.freshMs) === null;
  return kind === 'stale-data' && stage === 'out' && isCopying;
}

/**
 * Safety rule: members that start together may restart until their peers exist, so a crash counts only once every peer answers or has failed
 * too. A user's scripts are more likely to be wrong, so the exits of a described service also count once all its peers are started.
 */
function omitEarlyCrashes(
  situation: Situation,
  failures: readonly MemberFailure[],
): readonly MemberFailure[] {
  const { plan, observation } = situation;
  const exempt = excused(situation);
  const isSettled = plan.nodes.every(
    ({ name }) =>
      exempt.has(name) ||
      answerOf(observation, name, plan.settings.freshMs) !== null ||
      failures.some(({ node }) => node === name),
  );
  const countsExits =
    isDescribed(plan.service) &&
    expectedMembers(situation).every((node) => exempt.has(node) || hasFinishedStart(situation, node));
  return failures.flatMap((failure) => {
    if (failure.kind !== 'crashing' && failure.kind !== 'stopped') return failure;
    const count = listOwnProblems(situation, failure.node).find((one) => 'restarts' in one)?.restarts;
    if (!countsExits || count === undefined) return isSettled ? failure : [];
    return { ...failure, exits: { count, confirm: isSettled ? 'early' : 'with-time' } as const };
  });
}

/** Whether the run has started a member, which does not say that it is still starting. */
function hasFinishedStart(situation: Situation, node: string): boolean {
  const isStarting = listOwnProblems(situation, node).some(({ kind }) => kind === 'catching-up');
  return !awaitsStart(situation, node) && !isStarting;
}

function listOwnProblems({ observation }: Situation, node: string): readonly MemberProblem[] {
  return byNode(observation.service.members).get(node)?.answer.problems ?? [];
}

/** The gates that hold only once the members are healthy. */
const memberGates: ReadonlySet<string> = new Set<GateName>([
  'caught-up',
  'groups-without-node',
  'leadership-elsewhere',
  'not-leader',
  'others-whole',
  'quorum-without-node',
  'seen-by-all',
  'service-runs',
  'tolerance-restored',
]);

/** The steps that pass only in a cluster with a quorum. */
const quorumSteps: ReadonlySet<StepName> = new Set<StepName>([
  'add-member',
  'after-catch-up',
  'after-run',
  'after-start',
  'before-run',
  'finish-resize',
  'hand-over',
  'promote-member',
  'prove',
  'rebuild-member',
  'remove-member',
  'restore-guard',
  'save-snapshot',
  'set-guard',
  'undo-calls',
]);

/** A step that cannot pass yet. `open` are the verdicts that it waits for, and empty if it repeats a call. */
export interface Waiting {
  readonly subject: Subject;
  readonly step: StepName;
  readonly open: readonly Verdict[];
}

/**
 * The confirmed failures because of which a wait cannot end. Safety rule: the steps that move a node's state wait for no member, so they
 * continue, and the node is not left down.
 */
export function findBlockingFailures(situation: Situation, waiting: Waiting): readonly MemberFailure[] {
  const { failures: all = [] } = situation;
  const ofGate = all.filter(
    ({ node, blocksOnly }) => node === waiting.subject && waiting.open.some(({ on }) => on === blocksOnly),
  );
  const failures = all.filter(({ blocksOnly }) => blocksOnly === undefined);
  if (ofGate.length > 0 || failures.length === 0) return ofGate;
  const needsQuorum = quorumSteps.has(waiting.step) || waiting.open.some(({ on }) => on === 'member-changed');
  if (needsQuorum && !hasQuorumLeft(situation, failures, waiting.step)) return failures;
  // The gates of a removal apply only to a voter, and a quorum has yet to say whether the node is one.
  if (waiting.step === 'remove-member' && isListed(situation, waiting.subject) === 'unknown') return [];
  const exempt = excused(situation);
  return failures.filter((failure) =>
    failure.node === waiting.subject
      ? isMachineLost(situation, failure) || needsOwnMember(situation, waiting)
      : !exempt.has(failure.node) &&
        waiting.open.some(({ on }) => on !== 'service-runs' && memberGates.has(on)),
  );
}

/** Whether the voters that have not failed can form a quorum. While a node is checked, the run starts the others that it has stopped. */
function hasQuorumLeft(situation: Situation, failures: readonly MemberFailure[], step: StepName): boolean {
  const voters = expectedMembers(situation).filter((node) => !isUnlisted(node, situation.observation));
  const left = voters.filter(
    (name) =>
      (step === 'prove' || step === 'after-start' || !awaitsStart(situation, name)) &&
      !failures.some(({ node }) => node === name),
  );
  return left.length >= quorumOf(voters.length);
}

/** Before its move, a failed member is simply replaced, unless the marker has to be written or read through it. */
function needsOwnMember({ plan, progress }: Run, { subject, step, open }: Waiting): boolean {
  if (subjectOf(progress, subject).stage !== 'before')
    return step === 'promote-member' || step === 'after-start' || open.some(({ on }) => memberGates.has(on));
  const usesMarker = !hasLeader(plan.service) || isDescribed(plan.service);
  return step === 'save-snapshot' && usesMarker && moveOf(plan, subject).place !== 'unhealthy';
}

/** The nodes at which a stopped run would halt if it were resumed, given the failed nodes and the stopped instances. Pure. */
export function selectBlockingNodes(
  run: Run,
  failed: readonly string[],
  stopped: readonly string[],
): readonly string[] {
  if (findOpenConversion(run) !== null) return [];
  const members = expectedMembers(run);
  const isToBeReplaced = (node: string): boolean =>
    subjectOf(run.progress, node).stage === 'before' &&
    unfinished(run).some((move) => move.node === node && ['absent', 'unhealthy'].includes(move.place));
  // Its peers may report it as stale until its copy is complete.
  const isBeingRebuilt = (node: string): boolean =>
    moveOf(run.plan, node).rebuild === true && subjectOf(run.progress, node).stage === 'out';
  const withoutInstance = unfinished(run).flatMap(({ node }) =>
    stopped.includes(replacementOf(run.progress, node) ?? '') ? node : [],
  );
  const waitedFor = failed.filter(
    (node) =>
      members.includes(node) &&
      !awaitsStart(run, node) &&
      !isToBeReplaced(node) &&
      !isBeingRebuilt(node) &&
      run.plan.excused?.includes(node) !== true,
  );
  return [...new Set([...withoutInstance, ...waitedFor])];
}
