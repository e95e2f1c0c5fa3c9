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
import { countDeparted, findInstance, hasTriedLong, listNewInstances, readGroup } from '../group-site.js';
import type { NodeSite, Step } from '../site.js';
import { hasActed } from './resize.js';
import { chooseReturnCall, oldInstanceBack } from './return-from-standby.js';
import { steering, terminateInGroup } from './scaling-group.js';

/** A change that the group has accepted shows in its listings within this time (ms). Until then, a missing instance proves nothing. */
const listingMs = 15_000;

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
    return {
      instance: withdrawn?.id ?? instance,
      address: withdrawn?.machine?.address ?? address,
      isRemoved: hasActed(here, 'withdraw-member').kind === 'holds' ? 'yes' : 'no',
    };
  },
};

const terminateSuccessor: Step<NodeSite> = {
  ...steering,
  name: 'terminate-successor',
  before: [
    groupSuspended,
    hasNoSurplus,
    (here) =>
      quorumWithoutSuccessor(here, readWithdrawn(here, 'isRemoved') === 'yes' ? 'removed' : 'terminated'),
  ],
  act: (here) => terminateInGroup(here, readWithdrawn(here, 'instance')),
  after: [successorTerminated],
};

/** A successor that was not identified, or that was still booting, may have joined nevertheless. */
const removePeer: Step<NodeSite> = {
  ...steering,
  name: 'remove-peer',
  before: [],
  act: (here) => {
    const address = findPeerToRemove(here) ?? listFormerAddresses(here).at(-1);
    return address === undefined ? null : { kind: 'remove-peer', address };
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
  // Safety rule: an instance that stands in for another node's lost one stays.
  return launched.find(({ id }) => id === here.replacement) ?? launched[countDeparted(here)];
}

/** The addresses of the terminated successors. The group may have replaced the journaled one by itself, and may have reused an address. */
function listFormerAddresses(here: NodeSite): readonly string[] {
  const launched = String(readResult(here.progress, here.subject, 'launch')?.['address'] ?? '');
  const used = readGroup(here).instances.flatMap((one) =>
    isLeaving(one) ? [] : (one.machine?.address ?? []),
  );
  return [...new Set([launched, readWithdrawn(here, 'address')]).difference(new Set(['', ...used]))];
}

/** The next address whose peer the step removes; undefined once the service has confirmed the last one. */
function findPeerToRemove(here: NodeSite): string | undefined {
  const addresses = listFormerAddresses(here);
  const state = subjectOf(here.progress, here.subject).steps['remove-peer'];
  if (state === undefined || state.kind === 'started' || state.effect?.kind !== 'remove-peer')
    return addresses[0];
  return addresses[
    Math.max(0, addresses.indexOf(state.effect.address) + (state.kind === 'intended' ? 0 : 1))
  ];
}

function readWithdrawn({ progress, subject }: NodeSite, field: 'address' | 'instance' | 'isRemoved'): string {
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
  const isHung =
    hasTriedLong(here, 'withdraw-member') && quorumWithoutSuccessor(here, 'terminated').kind === 'holds';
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

/** The member of another new instance is an unknown peer too, so then only the service's confirmation counts. */
function peerRemoved(here: NodeSite): Verdict {
  if (listNewInstances(here).length === 0) return noUnknownPeer(here);
  const address = findPeerToRemove(here);
  return address === undefined
    ? notApplicable('voters-back')
    : notYet('voters-back', `a peer at ${address} may remain`);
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
  const further = findWithdrawn(here);
  return further === undefined
    ? notApplicable('successor-listed')
    : reopen('successor-listed', 'withdraw-member', `the group has launched ${further.id}`);
}
