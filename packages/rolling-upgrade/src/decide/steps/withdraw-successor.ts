import type { Effect } from '../../journal/effect.js';
import { subjectOf } from '../../journal/progress.js';
import { findSuccessor, readResult } from '../../journal/successors.js';
import { holds, no, notApplicable, notYet, reopen, type Verdict } from '../../journal/verdict.js';
import { quorumOf } from '../../model/quorum.js';
import { type GroupInstance, isLeaving } from '../../model/scaling-group.js';
import type { StepName } from '../../model/step-name.js';
import {
  groupSuspended,
  hasNoSurplus,
  judgeTermination,
  rejectCapacity,
  survivesReturn,
} from '../gates/scaling-group.js';
import { listHealthyAnswers, noUnknownPeer } from '../gates/successor.js';
import { findInstance, listNewInstances, readGroup } from '../group-site.js';
import type { NodeSite, Step } from '../site.js';
import { hasActed } from './resize.js';
import { resumeProcess, steering, terminateInGroup } from './scaling-group.js';

/** A change that the group has accepted shows in its listings within this time (ms). Until then, a missing instance proves nothing. */
const listingMs = 15_000;

/** How long a successor gets to leave the cluster (ms). A hung one is terminated instead, and its peer is removed afterwards. */
const leavingMs = 60_000;

/** Safety rule: autopilot may have promoted the successor already, so it leaves the cluster before its instance is terminated. */
const withdrawMember: Step<NodeSite> = {
  ...steering,
  name: 'withdraw-member',
  before: [(here) => quorumWithoutSuccessor(here, 'removed')],
  act: (here) => {
    const { id, machine, member } = findWithdrawn(here) ?? {};
    const isKnown = id !== undefined && machine !== undefined && member !== undefined && 'name' in member;
    return isKnown ? { kind: 'remove-peer', address: machine.address, instance: id } : null;
  },
  after: [capacityNotRaised, groupSuspended, successorHasLeft],
  finds: (here) => {
    const withdrawn = findWithdrawn(here);
    const { instance = '', address = '' } = readResult(here.progress, here.subject, 'launch') ?? {};
    return { instance: withdrawn?.id ?? instance, address: withdrawn?.machine?.address ?? address };
  },
};

const terminateSuccessor: Step<NodeSite> = {
  ...steering,
  name: 'terminate-successor',
  before: [groupSuspended, hasNoSurplus, (here) => quorumWithoutSuccessor(here, 'terminated')],
  act: (here) => terminateInGroup(here, readWithdrawn(here, 'instance')),
  after: [successorTerminated],
};

/** A successor that was not identified, or that was still booting, may have joined nevertheless. */
const removePeer: Step<NodeSite> = {
  ...steering,
  name: 'remove-peer',
  before: [],
  act: (here) => {
    const address = readWithdrawn(here, 'address');
    return address === '' ? null : { kind: 'remove-peer', address };
  },
  after: [peerRemoved],
};

const exitStandby: Step<NodeSite> = {
  ...steering,
  name: 'exit-standby',
  before: [noFurtherSuccessor, capacityNotRaised, groupSuspended, survivesReturn],
  act: chooseReturnCall,
  after: [noFurtherSuccessor, oldInstanceBack],
};

/** The steps with which an abort removes a successor, and returns the old instance to service. */
export const withdrawalSteps: readonly Step<NodeSite>[] = [
  withdrawMember,
  terminateSuccessor,
  removePeer,
  exitStandby,
];

/** The step of a run that was resumed although an abort has withdrawn a successor. */
export const afterWithdrawal: Step<NodeSite> = {
  ...exitStandby,
  act: () => null,
  after: [
    ({ subject }) => no('member-changed', `an abort has removed the successor of ${subject}: abort again`),
  ],
};

/** The instance to withdraw: the journaled successor, or else one that the group has launched unnoticed. */
function findWithdrawn(here: NodeSite): GroupInstance | undefined {
  const launched = listNewInstances(here);
  return launched.find(({ id }) => id === here.replacement) ?? launched[0];
}

function readWithdrawn({ progress, subject }: NodeSite, field: 'address' | 'instance'): string {
  return String(readResult(progress, subject, 'withdraw-member')?.[field] ?? '');
}

function measureAgeMs({ progress, subject, observation }: NodeSite, step: StepName): number {
  return observation.at - (subjectOf(progress, subject).steps[step]?.at ?? observation.at);
}

function successorHasLeft(here: NodeSite): Verdict {
  const on = 'member-changed';
  const withdrawn = findWithdrawn(here);
  const ageMs = measureAgeMs(here, 'withdraw-member');
  if (withdrawn?.machine === undefined)
    return ageMs > listingMs
      ? holds(on, 'no successor is running')
      : notYet('a-later-look', 'waiting for the group to list any instance that it has launched');
  if ('because' in withdrawn.member) return holds(on, `the member on ${withdrawn.id} is not known`);
  const left = hasActed(here, 'withdraw-member');
  const triedMs = Math.min(ageMs, here.observation.at - here.progress.attachedAt);
  const isHung = triedMs > leavingMs && quorumWithoutSuccessor(here, 'terminated').kind === 'holds';
  return left.kind !== 'holds' && isHung ? holds(on, `${withdrawn.id} does not leave the cluster`) : left;
}

function successorTerminated(here: NodeSite): Verdict {
  const id = readWithdrawn(here, 'instance');
  if (id === '') return notApplicable('one-instance');
  const isUnlisted = findInstance(here, id) === undefined;
  const isUncalled = subjectOf(here.progress, here.subject).steps['terminate-successor']?.kind === 'started';
  return isUnlisted && isUncalled && measureAgeMs(here, 'withdraw-member') < listingMs
    ? notYet('a-later-look', `waiting for the group to list ${id}`)
    : judgeTermination(here, id);
}

/** A further successor may be a peer too. The next step withdraws that one. */
function peerRemoved(here: NodeSite): Verdict {
  if (listNewInstances(here).length === 0) return noUnknownPeer(here);
  return readWithdrawn(here, 'address') === '' ? notApplicable('voters-back') : hasActed(here, 'remove-peer');
}

/**
 * Gate: the other members are a quorum once the successor is gone. A terminated peer still counts among the voters, whereas a removed one
 * does not.
 */
function quorumWithoutSuccessor(here: NodeSite, how: 'removed' | 'terminated'): Verdict {
  const on = 'quorum-without-node';
  const others = listHealthyAnswers(here, findSuccessor(here.progress, here.subject)?.name);
  const peers = others.map(({ voters, nonVoters = [] }) => voters.length + nonVoters.length);
  const needed = quorumOf(Math.max(here.plan.nodes.length, ...(how === 'terminated' ? peers : [])));
  const says = `${String(others.length)} other members are healthy voters, ${String(needed)} needed`;
  return others.length >= needed ? holds(on, says) : notYet(on, says);
}

/** Gate: every new instance stands in for the old one. With a higher capacity, it could be one that the group's owner wants. */
function capacityNotRaised(here: NodeSite): Verdict {
  const isRaised = readGroup(here).desired > (here.plan.scalingGroup?.desired ?? 0);
  return isRaised ? rejectCapacity(here) : notApplicable('group-unchanged');
}

/** Gate: the group has not filled the gap again, as it does if `terraform apply` resumes `Launch`. */
function noFurtherSuccessor(here: NodeSite): Verdict {
  const [further] = listNewInstances(here);
  return further === undefined
    ? notApplicable('successor-listed')
    : reopen('successor-listed', 'withdraw-member', `the group has launched ${further.id}`);
}

/**
 * Leaving standby raises the desired capacity by one, which the maximum may forbid, so the capacity is lowered first. A raised maximum
 * would instead make the next `terraform apply` scale the group in.
 */
function chooseReturnCall(here: NodeSite): Effect | null {
  const { min = 0, desired = 0 } = here.plan.scalingGroup ?? {};
  const old = findInstance(here, here.move.from);
  if (old === undefined || isLeaving(old) || old.lifecycle === 'InService')
    return hasLoweredSizes(here) ? { kind: 'resize-group', min, desired } : null;
  // AWS documents that an instance skips the launch hooks here. If it does wait, no boot completes them, and the group may terminate it.
  if (old.lifecycle === 'Pending:Wait')
    return { kind: 'complete-hooks', instance: old.id, result: 'CONTINUE' };
  if (old.lifecycle !== 'Standby') return null;
  if (readGroup(here).desired === desired)
    return { kind: 'resize-group', min: Math.min(min, desired - 1), desired: desired - 1 };
  return resumeProcess(here, 'Launch') ?? { kind: 'exit-standby', instance: old.id };
}

function hasLoweredSizes(here: NodeSite): boolean {
  const { min = 0, desired = 0 } = here.plan.scalingGroup ?? {};
  const group = readGroup(here);
  return group.desired === desired - 1 || (min === desired && group.min === min - 1);
}

function oldInstanceBack(here: NodeSite): Verdict {
  const on = 'in-service';
  const id = here.move.from ?? '';
  const old = findInstance(here, id);
  const isGone = old === undefined || isLeaving(old);
  if (!isGone && old.lifecycle !== 'InService') return notYet(on, `${id} is ${old.lifecycle}`);
  if (hasLoweredSizes(here)) return notYet(on, 'the sizes of the group are not restored yet');
  return holds(on, isGone ? `${id} has left the group` : `${id} is in service again`);
}
