import type { Effect } from '../../journal/effect.js';
import { notApplicable, notYet, type Verdict } from '../../journal/verdict.js';
import { isHealthyVoter } from '../../model/health.js';
import { byId } from '../../model/index-of.js';
import { isLeaving } from '../../model/scaling-group.js';
import { imageFitsData } from '../gates/image-fits-data.js';
import { quorumWithoutNode } from '../gates/quorum-without-node.js';
import { credentialsLast, notLeader, settingsSafe, snapshotInspected } from '../gates/safety.js';
import {
  groupSuspended,
  groupUnchanged,
  hasNoSurplus,
  inStandby,
  judgeTermination,
  launchesOnlyOne,
  launchesPlanned,
} from '../gates/scaling-group.js';
import {
  listHealthyAnswers,
  noUnknownPeer,
  oldMemberStaysOut,
  oldMemberUnlisted,
  successorFits,
  successorHasData,
  successorInService,
  successorListed,
  successorNamed,
  successorVotes,
  zonesBalanced,
} from '../gates/successor.js';
import { toleranceRestored } from '../gates/whole-again.js';
import {
  findInstance,
  hasLeft,
  hasTriedLong,
  listNewInstances,
  readGroup,
  toSuccessorSite,
} from '../group-site.js';
import type { Gate, NodeSite, Step } from '../site.js';
import { healthGates } from './after.js';
import { handOver, saveSnapshot } from './before.js';
import { hasActed } from './resize.js';

/** The settings of a step whose calls follow from the observed group alone, so that it corrects whatever has changed that group. */
export const steering = {
  acts: 'on-a-fresh-look',
  shownBy: 'a-later-look',
  seen: 'once',
  repeats: true,
} as const;

/** Puts the old instance into standby without a decrement, so that the group lacks one instance although none of its sizes changes. */
const enterStandby: Step<NodeSite> = {
  ...steering,
  name: 'enter-standby',
  before: [
    groupSuspended,
    groupUnchanged,
    launchesPlanned,
    launchesOnlyOne,
    toleranceRestored,
    noUnknownPeer,
    settingsSafe,
    snapshotInspected,
    credentialsLast,
    notLeader,
  ],
  act: (here) => {
    const old = findInstance(here, here.move.from);
    return old?.lifecycle === 'InService' ? { kind: 'enter-standby', instance: old.id } : null;
  },
  after: [inStandby, indexKnown],
  finds: (here) => ({ index: readHighestIndex(here) }),
};

const launchSuccessor: Step<NodeSite> = {
  ...steering,
  name: 'launch',
  before: [groupSuspended, groupUnchanged, launchesPlanned, launchesOnlyOne],
  act: (here) => (listNewInstances(here).length === 0 ? resumeProcess(here, 'Launch') : null),
  after: [successorListed],
  finds: (here) => {
    const [only] = listNewInstances(here);
    return { instance: only?.id ?? '', zone: only?.zone ?? '', address: only?.machine?.address ?? '' };
  },
};

const identifySuccessor: Step<NodeSite> = {
  ...steering,
  name: 'identify-successor',
  before: [],
  act: () => null,
  after: [successorFits, successorNamed],
  finds: (here) => {
    const member = findInstance(here, here.replacement)?.member;
    return { name: member !== undefined && 'name' in member ? member.name : '' };
  },
};

/** The gates that show that the successor can take the old member's place. A vote alone proves no data. */
const successorGates: readonly Gate<NodeSite>[] = [
  successorFits,
  successorInService,
  successorVotes,
  ...healthGates.map((gate) => (here: NodeSite) => gate(toSuccessorSite(here))),
  successorHasData,
];

const proveSuccessor: Step<NodeSite> = {
  name: 'prove',
  before: [],
  act: () => null,
  after: [zonesBalanced, groupUnchanged, ...successorGates, (here) => imageFitsData(here, 'prove')],
  acts: 'on-this-look',
  shownBy: 'a-later-look',
  seen: 'steadily',
};

/** Safety rule: the old member leaves only while its successor is a healthy voter, so the cluster never has fewer voters than before. */
const removeOldMember: Step<NodeSite> = {
  ...steering,
  name: 'remove-member',
  before: successorGates.map(whileListed),
  act: (here) => ({
    kind: 'remove-peer',
    address: here.node.address,
    ...(!isOldMemberLost(here) && { instance: here.move.from ?? '' }),
  }),
  after: [(here) => hasActed(here, 'remove-member'), oldMemberUnlisted],
};

/** Once no member lists the old one, a repeated call only stops its unit. */
function whileListed(gate: Gate<NodeSite>): Gate<NodeSite> {
  return (here) => (oldMemberUnlisted(here).kind === 'holds' ? notApplicable('member-changed') : gate(here));
}

/** Whether the old member can neither leave nor be stopped, because its instance is gone, is stopped or hangs. */
function isOldMemberLost(here: NodeSite): boolean {
  const { observation, move, plan } = here;
  if (isHealthyVoter(observation, move.node, plan.settings.freshMs)) return false;
  const isStopped = byId(observation.cloud.instances).get(move.from ?? '')?.state === 'stopped';
  return isStopped || hasLeft(here, move.from) || hasTriedLong(here, 'remove-member');
}

/** Once the instance is leaving, only its lifecycle hooks remain, which no member's health should delay. */
function untilLeaving(gate: Gate<NodeSite>): Gate<NodeSite> {
  return (here) => (hasLeft(here, here.move.from) ? notApplicable('one-instance') : gate(here));
}

/** An abort needs only a quorum, because the group can replace a member that has failed since only once the run has ended. */
function unlessAborting(gate: Gate<NodeSite>): Gate<NodeSite> {
  return (here) => (here.progress.phase.kind === 'aborting' ? notApplicable('one-instance') : gate(here));
}

const terminateOld: Step<NodeSite> = {
  ...steering,
  name: 'retire-old',
  before: [
    groupSuspended,
    hasNoSurplus,
    ...[oldMemberStaysOut, quorumWithoutNode, ...successorGates.map(unlessAborting)].map(untilLeaving),
  ],
  act: (here) => terminateInGroup(here, here.move.from),
  after: [(here) => judgeTermination(here, here.move.from ?? '')],
};

/** The steps that replace one member through its Auto Scaling group. */
export const groupSteps: readonly Step<NodeSite>[] = [
  saveSnapshot,
  // A member that has stepped down may win the election again.
  { ...handOver, repeats: true },
  enterStandby,
  launchSuccessor,
  identifySuccessor,
  proveSuccessor,
  removeOldMember,
  terminateOld,
];

/** The call that resumes a process; null if it runs. */
export function resumeProcess(here: NodeSite, process: 'Launch' | 'Terminate'): Effect | null {
  return readGroup(here).suspended.includes(process) ? { kind: 'resume-process', process } : null;
}

/** The next call that an instance's termination needs. `Terminate` must run until the instance has passed its lifecycle hooks. */
export function terminateInGroup(here: NodeSite, id: string | null): Effect | null {
  const instance = findInstance(here, id);
  if (instance === undefined) return null;
  // A group terminates no instance that is still launching, and a broken one may never complete its launch hook.
  const termination: Effect =
    instance.lifecycle === 'Pending:Wait'
      ? { kind: 'complete-hooks', instance: instance.id, result: 'ABANDON' }
      : { kind: 'terminate-in-group', instance: instance.id };
  return resumeProcess(here, 'Terminate') ?? (isLeaving(instance) ? null : termination);
}

function readHighestIndex(here: NodeSite): number {
  return Math.max(-1, ...listHealthyAnswers(here).map(({ appliedIndex = -1 }) => appliedIndex));
}

function indexKnown(here: NodeSite): Verdict {
  return readHighestIndex(here) < 0
    ? notYet('caught-up', 'no healthy member reports its position')
    : notApplicable('caught-up');
}
