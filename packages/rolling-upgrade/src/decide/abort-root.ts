import { attemptOf, hasPassed, subjectOf } from '../journal/progress.js';
import { notYet } from '../journal/verdict.js';
import { findFailure } from '../model/failures.js';
import { answerOf, isHealthyVoter } from '../model/health.js';
import type { Decided, Decision, Watch } from './decision.js';
import { downgradeRefusal } from './downgrade.js';
import { intendedReplacement, noEmptyStart } from './gates/root.js';
import {
  emptyStartOf,
  mayServeUnseen,
  memberServes,
  reachesOthers,
  rootGuest,
  rootProgress,
} from './root-site.js';
import { type NodeSite, nodeSite, type Situation } from './site.js';
import { advanceStreak } from './streak.js';

/** For this long (ms) after a root volume replacement, an unreachable instance may still be booting, and its member about to serve. */
const bootMs = 60_000;

/** A member that serves gets this long (ms) to become healthy before an abort stops waiting for it. */
const joinMs = 30_000;

/**
 * The key under which consecutive failed queries of a member are counted, in a map that is otherwise keyed by node name. No node can have
 * this name.
 */
const silenceKey = '(silence)';

/** Resets the count of consecutive failed member queries. Called whenever a decision does not come from {@link abortToOldRoot}. */
export function withoutSilences(watch: Watch): Watch {
  if (watch[silenceKey] === undefined) return watch;
  return Object.fromEntries(Object.entries(watch).filter(([key]) => key !== silenceKey));
}

/**
 * During an abort, rolls the node that is down back to its old root volume, without waiting for a deadline. Returns null if no node is
 * down, if its member is serving, or if the old version may not read the data that the new one has written.
 */
export function abortToOldRoot(situation: Situation, watch: Watch): Decided | null {
  const here = nodeBeingReplaced(situation);
  if (here === null) return null;
  const { subject, progress } = here;
  const back: Decided = { decision: reopening(here), watch: {} };
  // A replacement task that may have been created must finish first, because EC2 runs one at a time.
  if (!hasPassed(progress, subject, 'replace-root')) return intendedReplacement(here) === null ? back : null;
  if (emptyStartOf(here) !== null) return noEmptyStart(here).kind === 'reopen' ? back : null;
  if (memberServes(here) || downgradeRefusal(here) !== null) return null;
  return isKnownDown(here) ? back : rollbackIfUnreachable(here, watch);
}

/** Rolls the node back only if its member stays unreachable, because one failed query does not show that it is down. */
function rollbackIfUnreachable(here: NodeSite, watch: Watch): Decided | null {
  const { subject, plan } = here;
  const { settings } = plan;
  const streak = advanceStreak(watch[silenceKey], countsAsSilence(here), here);
  if (streak === null) return null;
  if (streak.last - streak.since >= 2 * settings.freshMs && !mayBeBooting(here))
    return { decision: reopening(here), watch: {} };
  const verdict = notYet(
    'new-root',
    'checking whether its member is serving before the rollback to its old root volume',
  );
  const waits = [{ subject, step: 'replace-root', for: [verdict] }] as const;
  return { decision: { kind: 'wait', waits }, watch: { [silenceKey]: streak } };
}

/** Whether an abort skips this node, so that only a rollback plan can fix it: it has served on its new root volume, but is still unhealthy. */
export function isLeftToRollback(here: NodeSite): boolean {
  const { progress, subject, observation, plan } = here;
  const { steps } = subjectOf(progress, subject);
  const prove = steps.prove ?? steps['after-start'];
  if (rootProgress(here)?.course !== 'forth' || prove?.kind !== 'started') return false;
  const { freshMs } = plan.settings;
  const isAsPlanned = answerOf(observation, subject, freshMs)?.version === plan.serviceVersion;
  return (
    observation.at - prove.at > joinMs && !(isAsPlanned && isHealthyVoter(observation, subject, freshMs))
  );
}

/**
 * The node that an abort must roll back: it is down and has reached the step `replace-root`. Nodes that were unhealthy before the run are
 * excluded, because they have no working root volume to return to.
 */
function nodeBeingReplaced(situation: Situation): NodeSite | null {
  const { plan, progress } = situation;
  if (progress.phase.kind !== 'aborting' || plan.strategy !== 'replace-root-volume') return null;
  const move = plan.moves.find(({ node, place }) => {
    const { stage, root, steps } = subjectOf(progress, node);
    return stage === 'out' && place !== 'unhealthy' && root?.course === 'forth' && 'replace-root' in steps;
  });
  if (move === undefined) return null;
  // EC2 replaces the root volume only of an instance that runs.
  const isOff = findFailure(situation.observation, move.node)?.kind.startsWith('instance-') === true;
  return isOff ? null : nodeSite(situation, move);
}

function reopening(here: NodeSite): Decision {
  const { subject, progress } = here;
  const attempt = attemptOf(subjectOf(progress, subject), 'replace-root') + 1;
  const because = emptyStartOf(here) ?? 'the run is aborted';
  return { kind: 'reopen', subject, step: 'replace-root', attempt, because };
}

/**
 * Whether a failed query indicates that the member is down. It does not if no member is reachable, or if the instance reports that the new
 * version is running.
 */
function countsAsSilence(here: NodeSite): boolean {
  const { plan, move } = here;
  if (move.was?.version !== plan.serviceVersion && mayServeUnseen(here)) return false;
  return reachesOthers(here);
}

function isKnownDown(here: NodeSite): boolean {
  const guest = rootGuest(here);
  if (guest === null) return false;
  return guest.service === 'stopped' || guest.crash !== undefined || guest.volume.kind === 'unmounted';
}

/**
 * Whether the instance may still be booting a different service version, in which case a rollback must wait. If the version is unchanged, a
 * rollback is no downgrade and can start at once.
 */
function mayBeBooting(here: NodeSite): boolean {
  const { progress, subject, observation, plan, move } = here;
  const replacedAt = subjectOf(progress, subject).steps['replace-root']?.at ?? 0;
  return move.was?.version !== plan.serviceVersion && observation.at - replacedAt < bootMs;
}
