import type { Effect } from '../../journal/effect.js';
import { hasPassed, subjectOf } from '../../journal/progress.js';
import { holds, no, notApplicable, notYet, reopen, type Verdict } from '../../journal/verdict.js';
import { answerOf, isHealthyVoter } from '../../model/health.js';
import type { StepName } from '../../model/step-name.js';
import { fenced } from '../gates/fenced.js';
import { othersWhole } from '../gates/others-whole.js';
import { quorumWithoutNode } from '../gates/quorum-without-node.js';
import { identityMatches, replacementReady } from '../gates/replacement.js';
import { clusterSettled, seenByAll } from '../gates/replicas.js';
import { credentialsLast, notLeader, settingsSafe } from '../gates/safety.js';
import { serviceCrash } from '../gates/service-crash.js';
import { volumeHome, volumeReleased, volumeSurvives } from '../gates/volume.js';
import { sameAnswer, toleranceRestored, votersBack } from '../gates/whole-again.js';
import { isListed, isWithdrawn } from '../membership.js';
import { type Gate, guestOf, type NodeSite, type Site, type Step } from '../site.js';
import { mountVolume, prove, retireOld, startService } from './after.js';
import { handOver, launch, saveSnapshot, testReplacement } from './before.js';
import { attachVolume, detachVolume, moveAddress, takeDownService } from './move-state.js';

const on = 'member-changed';
const usual = { acts: 'on-a-fresh-look', shownBy: 'a-later-look', seen: 'once' } as const;

/** Empties a new node's volume, and registers its member without a vote. */
const addMember: Step<NodeSite> = {
  ...usual,
  name: 'add-member',
  before: [
    noneWithdrawn,
    fenced,
    volumeHome,
    identityMatches,
    othersWhole,
    untilCalled(settingsSafe),
    untilCalled(clusterSettled),
    (here) => seenByAll(here, { isBack: false }),
  ],
  act: (here) => changeMember(here, 'add'),
  after: [
    (here) => (isMemberWithData(here) ? holds(on, 'it is a member already') : hasActed(here, 'add-member')),
  ],
};

/** Safety rule: four voters need three, so a member gets its vote only while all others are healthy. */
const promoteMember: Step<NodeSite> = {
  ...usual,
  name: 'promote-member',
  before: [othersWhole],
  act: (here) => changeMember(here, 'promote'),
  after: [
    (here) => hasActed(here, 'promote-member'),
    (here) =>
      isHealthyVoter(here.observation, here.subject, here.plan.settings.freshMs)
        ? holds('caught-up', 'it has joined')
        : (serviceCrash(here) ?? notYet('caught-up', 'it is still joining')),
  ],
};

const beforeRemoval: readonly Gate<NodeSite>[] = [
  quorumWithoutNode,
  othersWhole,
  credentialsLast,
  volumeSurvives,
  // The order of the nodes is fixed, so a service that cannot transfer leadership holds an election.
  (here) =>
    here.plan.service.leadership === 'transfer' && here.move.change === 'return'
      ? notLeader(here)
      : notApplicable('not-leader'),
];

/** Safety rule: a member is removed while it runs, because stopping the fourth of four voters first would leave no tolerance. */
const removeMember: Step<NodeSite> = {
  ...usual,
  name: 'remove-member',
  before: beforeRemoval.map(
    (gate) => (here) => (isListed(here, here.subject) === false ? notApplicable(on) : gate(here)),
  ),
  act: (here) => changeMember(here, 'remove'),
  after: [(here) => hasActed(here, 'remove-member'), unlisted],
  late: (here) => (hasActed(here, 'remove-member').kind === 'holds' ? staysUnlisted(here) : unlisted(here)),
};

/** The steps that add a node. An image starts its service once it has the address, so the address moves after the member is added. */
export const joiningSteps: readonly Step<NodeSite>[] = [
  launch,
  testReplacement,
  saveSnapshot,
  { ...attachVolume, before: [fenced, volumeReleased, replacementReady] },
  mountVolume,
  addMember,
  moveAddress,
  startService,
  promoteMember,
  prove,
  retireOld,
];

const stopRemoved: Step<NodeSite> = { ...takeDownService, before: [staysUnlisted], after: [fenced] };
const terminateRemoved: Step<NodeSite> = {
  ...retireOld,
  before: [staysUnlisted, volumeSurvives, volumeReleased],
};

/** The steps that remove a node. */
export const leavingSteps: readonly Step<NodeSite>[] = [
  saveSnapshot,
  handOver,
  removeMember,
  stopRemoved,
  detachVolume,
  { ...prove, after: [staysUnlisted, toleranceRestored, votersBack, sameAnswer] },
  terminateRemoved,
];

/** The steps with which an abort removes a node that has no vote. They do not wait for a failed member, which only a repair brings back. */
export const withdrawingSteps: readonly Step<NodeSite>[] = [
  removeMember,
  stopRemoved,
  detachVolume,
  terminateRemoved,
];

/** The service's own work after the last member has changed. */
export const finishResize: Step<Site> = {
  ...usual,
  name: 'finish-resize',
  before: [noneWithdrawn],
  act: ({ plan }) =>
    changeMember({ subject: plan.nodes.slice(0, plan.resize?.to).at(-1)?.name ?? '' }, 'finish'),
  after: [(here) => hasActed(here, 'finish-resize')],
};

function changeMember(
  { subject }: Pick<Site, 'subject'>,
  act: Extract<Effect, { kind: 'change-member' }>['act'],
): Effect {
  return { kind: 'change-member', act, node: subject };
}

/** Skips a gate when a call is repeated, because drivers report the call's own effect, such as a learner, as unsafe. */
function untilCalled(gate: Gate<NodeSite>): Gate<NodeSite> {
  return (here) =>
    subjectOf(here.progress, here.subject).stage === 'before' ? gate(here) : notApplicable(on);
}

/** Safety rule: a node that lost its instance after it got its vote keeps its data. One whose copy never completed has none, and starts over. */
function isMemberWithData(here: NodeSite): boolean {
  const volume = guestOf(here)?.volume;
  return isListed(here, here.subject) === true && volume?.kind === 'mounted' && volume.empty !== true;
}

/** Gate: the service has answered a step's call. */
export function hasActed({ progress, subject }: Site, step: StepName): Verdict {
  return subjectOf(progress, subject).steps[step]?.kind === 'acted'
    ? holds(on, 'the service has confirmed it')
    : notYet(on, 'the service has not confirmed it yet');
}

function unlisted(here: NodeSite): Verdict {
  return isListed(here, here.subject) === false
    ? holds(on, 'no member lists it')
    : notYet(on, 'no quorum reports that it has left');
}

/** A removed member that restarts may join again by itself. */
function staysUnlisted(here: NodeSite): Verdict {
  if (isListed(here, here.subject) === true) return reopen(on, 'remove-member', 'it is still a voter');
  return isRemovedWithoutQuorum(here) ? holds(on, 'it was removed, and has not returned') : unlisted(here);
}

/**
 * An abort must end a resize before a lost quorum can be repaired. Safety rule: a quorum has confirmed the removal, and the member is
 * stopped or no remaining one lists it.
 */
function isRemovedWithoutQuorum({ plan, progress, observation, subject }: NodeSite): boolean {
  if (progress.phase.kind !== 'aborting' || !hasPassed(progress, subject, 'remove-member')) return false;
  const lists = plan.nodes.flatMap(({ name }) => {
    const answer = name === subject ? null : answerOf(observation, name, plan.settings.freshMs);
    return answer === null || answer.voters.length === 0 ? [] : [answer.voters];
  });
  if (lists.some((voters) => voters.includes(subject))) return false;
  return lists.length > 0 || hasPassed(progress, subject, 'take-down');
}

/** `resume` revokes an abort, but cannot bring back a node that the abort has removed. */
function noneWithdrawn(here: Site): Verdict {
  const gone = here.plan.moves.find((move) => isWithdrawn(here, move));
  return gone === undefined ? notApplicable(on) : no(on, `an abort has removed ${gone.node}: abort again`);
}
