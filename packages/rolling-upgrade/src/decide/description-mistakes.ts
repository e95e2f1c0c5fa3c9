import { attemptOf, subjectOf } from '../journal/progress.js';
import type { MemberFailure } from '../model/failures.js';
import { describeUnfit, listProblems } from '../model/list-problems.js';
import type { MissingPath } from '../model/problem.js';
import { isPlannedChange } from '../plan/order.js';
import type { Plan } from '../plan/plan.js';
import { findSilencingCall, describeSilencing } from './silencing-call.js';
import { expectedMembers, guestOf, moveOf, nodeSite, type Situation } from './site.js';

/** Stands in for the election timeout (ms) of a service that declares neither that nor the time of a query. */
const usualQueryMs = 4_000;

/** A path gets this much longer (ms) than two election timeouts. More would not leave the time to report it within 30 s. */
const pathMarginMs = 10_000;

/** The shortest silence (ms) that is blamed on a call. It spans several observations, and leaves the time to undo the call within 30 s. */
const leastSilenceMs = 15_000;

/**
 * The failures of members that all lack a value of their description. Safety rule: the members of a new cluster may lack a value until they
 * have found each other, so only two election timeouts without it show a mistake. Pure.
 */
export function listUnfitMembers(situation: Situation): readonly MemberFailure[] {
  const { electionTimeoutMs, queryMs = usualQueryMs } = situation.plan.service;
  const confirmMs = 2 * (electionTimeoutMs ?? queryMs) + pathMarginMs;
  const nodes = expectedMembers(situation);
  const unfit = findUnfitAnswer(situation, nodes) ?? findMissingPath(situation);
  if (unfit === undefined) return [];
  const { message, ...scope } = unfit;
  return nodes.map((node) => ({
    node,
    kind: 'unfit-answer',
    because: `${node}: ${message}`,
    confirmMs,
    ...scope,
  }));
}

interface Unfit extends Pick<MemberFailure, 'blocksOnly'> {
  readonly message: string;
}

/** Safety rule: a single member may lack a value only because it is still starting. */
function findUnfitAnswer({ observation }: Situation, nodes: readonly string[]): Unfit | undefined {
  const messages = observation.service.members.flatMap((member) => {
    const [problem] = nodes.includes(member.node) ? listProblems(member) : [];
    return problem?.kind === 'unfit-answer' ? problem.message : [];
  });
  const [message, other] = new Set(messages);
  return message === undefined || other !== undefined || messages.length < nodes.length
    ? undefined
    : { message };
}

function findMissingPath(situation: Situation): Unfit | undefined {
  const { missingPath } = situation.observation.service;
  if (missingPath === undefined) return undefined;
  const scope = findBlockedWaits(situation, missingPath.blocks);
  return scope && { message: describeUnfit(missingPath.because), ...scope };
}

/**
 * The waits that a path without a value ends, or undefined if it is no evidence of a mistake. Safety rule: a correct path has no value
 * either while a cluster has no leader, recovers its data, has drained a member, or has not received the marker yet.
 */
function findBlockedWaits(
  situation: Situation,
  blocks: MissingPath['blocks'],
): Omit<Unfit, 'message'> | undefined {
  const { plan } = situation;
  switch (blocks) {
    case 'start':
      return isNewCluster(plan) ? {} : undefined;
    case 'catch-up':
      if (isNewCluster(plan)) return {};
      return plan.forms === 'yes' ? undefined : { blocksOnly: 'caught-up' };
    case 'marker':
      return hasWrittenMarker(situation) ? { blocksOnly: 'sentinel-readable' } : undefined;
    case 'stop':
      return isUntouched(situation) ? { blocksOnly: 'safe-to-stop' } : undefined;
  }
}

/** Whether the run has written the marker, and waits to read it back before a stop. */
function hasWrittenMarker({ plan, progress }: Situation): boolean {
  return plan.moves.some(({ node }) => subjectOf(progress, node).steps['save-snapshot']?.kind === 'acted');
}

function isNewCluster({ forms, restart, moves }: Plan): boolean {
  return forms === 'yes' && (restart === 'creation' || moves.every(({ change }) => change === 'join'));
}

/** Whether a planned change has neither stopped a member nor sent a call before a stop. */
function isUntouched({ plan, progress }: Situation): boolean {
  return isPlannedChange(plan) && plan.moves.every(({ node }) => isUnprepared(subjectOf(progress, node)));
}

/** A node whose calls were undone has started over from `save-snapshot`. */
function isUnprepared(own: ReturnType<typeof subjectOf>): boolean {
  const calls = own.steps['before-stop'];
  const hasSentCall = calls !== undefined && calls.kind !== 'started' && calls.effect !== null;
  return own.stage === 'before' && !hasSentCall && attemptOf(own, 'save-snapshot') === 1;
}

/**
 * The failure of a member that has been silent since a call before its stop has returned. Safety rule: its instance must answer, because an
 * SSH timeout says nothing about the call. A slow service gets the time of two queries. Pure.
 */
export function findSilencedMember(situation: Situation, node: string): MemberFailure | null {
  const { plan, progress } = situation;
  const { 'before-stop': calls, 'undo-calls': undos } = subjectOf(progress, node).steps;
  if (calls === undefined || calls.kind === 'intended' || undos !== undefined) return null;
  const here = nodeSite(situation, moveOf(plan, node));
  const call = findSilencingCall(here);
  if (call === undefined || guestOf(here, here.move.from) === null) return null;
  return {
    node,
    kind: 'silenced',
    because: `${node}: it ${describeSilencing(here, call)}`,
    confirmMs: Math.max(leastSilenceMs, 2 * (plan.service.queryMs ?? 0)),
    blocksOnly: 'safe-to-stop',
  };
}
