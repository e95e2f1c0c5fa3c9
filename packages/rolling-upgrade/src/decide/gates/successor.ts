import { findSuccessor, readResult } from '../../journal/successors.js';
import { holds, no, notYet, reopen, type Verdict } from '../../journal/verdict.js';
import { answerOf, isHealthyVoter } from '../../model/health.js';
import { byId } from '../../model/index-of.js';
import type { MemberAnswer } from '../../model/observation.js';
import { isLeaving, measureImbalance } from '../../model/scaling-group.js';
import { findInstance, listNewInstances, readGroup } from '../group-site.js';
import { expectedMembers, type NodeSite } from '../site.js';
import { judgeSource } from './scaling-group.js';

/** Gate: the group has launched exactly one instance, and EC2 lists it. */
export function successorListed(here: NodeSite): Verdict {
  const on = 'successor-listed';
  const { name, launchFailure } = readGroup(here);
  const launched = listNewInstances(here);
  const [only] = launched;
  if (only === undefined)
    return notYet(
      on,
      `${name} has launched no instance${launchFailure === undefined ? ' yet' : `: ${launchFailure}`}`,
    );
  if (launched.length > 1)
    return no(on, `${name} has launched several instances: ${launched.map(({ id }) => id).join(', ')}`);
  return only.machine === undefined
    ? notYet(on, `EC2 does not list ${only.id} yet`)
    : holds(on, `${name} has launched ${only.id}`);
}

/** Gate: the successor is still the only new instance, and comes from the planned template and image. */
export function successorFits(here: NodeSite): Verdict {
  const on = 'successor-fits';
  const { observation } = here;
  const id = here.replacement ?? '';
  const instance = findInstance(here, id);
  // Safety rule: only a listing is evidence, because a stale one may lack a new instance.
  const state = byId(observation.cloud.instances).get(id)?.state;
  if (state === 'terminated' || (instance !== undefined && isLeaving(instance)))
    return no(on, `the successor ${id} was terminated`);
  if (instance?.machine === undefined) return notYet(on, `the group does not list the successor ${id}`);
  const listed = successorListed(here);
  if (listed.kind === 'no') return listed;
  return judgeSource(here, `${id} was launched from`, {
    source: instance.source,
    image: instance.machine.image,
  });
}

/** Gate: the successor's member has reported a name that no other member has. */
export function successorNamed(here: NodeSite): Verdict {
  const on = 'successor-listed';
  const id = here.replacement ?? '';
  const member = findInstance(here, id)?.member ?? { because: 'the group does not list it' };
  if ('because' in member) return notYet(on, `the member on ${id} is not known yet: ${member.because}`);
  return expectedMembers(here).includes(member.name)
    ? no(on, `the member on ${id} has the name ${member.name}, which another member has`)
    : holds(on, `its successor is ${member.name}`);
}

/** Gate: the group has put the successor into service, after its launch hooks. */
export function successorInService(here: NodeSite): Verdict {
  const id = here.replacement ?? '';
  const lifecycle = findInstance(here, id)?.lifecycle ?? 'not listed';
  if (lifecycle === 'InService') return holds('in-service', '');
  const says = lifecycle === 'Pending:Wait' ? 'waits for a lifecycle hook of its group' : `is ${lifecycle}`;
  return notYet('in-service', `${id} ${says}`, { lifecycle });
}

/** Gate: the zones stay as balanced as they were. Otherwise `AZRebalance` would later terminate a voter, and one zone could hold a quorum. */
export function zonesBalanced(here: NodeSite): Verdict {
  const { zones, instances } = readGroup(here);
  const { from } = here.move;
  const others = instances.filter((one) => !isLeaving(one) && one.id !== from && one.id !== here.replacement);
  const measureWith = (zone: string): number =>
    measureImbalance(zones, [...others.map((one) => one.zone), zone]);
  const zone = String(readResult(here.progress, here.subject, 'launch')?.['zone']);
  if (measureWith(zone) <= Math.max(1, measureWith(here.node.zone))) return holds('zones-balanced', '');
  return no(
    'zones-balanced',
    `the successor is in ${zone} instead of ${here.node.zone}, which would unbalance the zones`,
  );
}

/** Gate: every healthy member lists the successor as a voter, and lists no peer without a vote. */
export function successorVotes(here: NodeSite): Verdict {
  const on = 'successor-votes';
  const name = findSuccessor(here.progress, here.subject)?.name ?? '';
  const answers = listHealthyAnswers(here);
  if (answers.length === 0 || answers.some(({ voters }) => !voters.includes(name)))
    return notYet(on, `not every member lists ${name} as a voter yet`);
  const strangers = noUnknownPeer(here);
  return strangers.kind === 'holds' ? holds(on, `every member lists ${name} as a voter`) : strangers;
}

/** Gate: no healthy member lists a peer without a vote, or a voter that the run does not expect. */
export function noUnknownPeer(here: NodeSite): Verdict {
  const expected = expectedMembers(here);
  const answers = listHealthyAnswers(here);
  const peers = answers.flatMap(({ voters, nonVoters = [] }) => [
    ...voters.filter((name) => !expected.includes(name)),
    ...nonVoters,
  ]);
  if (answers.length === 0) return notYet('voters-back', 'no member is healthy');
  return peers.length === 0
    ? holds('voters-back', '')
    : notYet('voters-back', `the members also list ${[...new Set(peers)].join(', ')}`);
}

/**
 * Gate: the successor has applied every entry that was written before it existed. A small lag alone would accept an empty member of a quiet
 * cluster.
 */
export function successorHasData(here: NodeSite): Verdict {
  const { plan, progress, observation, subject } = here;
  const needed = Number(readResult(progress, subject, 'enter-standby')?.['index'] ?? Infinity);
  const name = findSuccessor(progress, subject)?.name ?? '';
  const applied = answerOf(observation, name, plan.settings.freshMs)?.appliedIndex ?? -1;
  return applied >= needed
    ? holds('caught-up', `it has applied the entries up to ${String(needed)}, which preceded it`)
    : notYet('caught-up', `${name} has not applied the entries up to ${String(needed)} yet`, { applied });
}

/** Gate: no member that stays lists the old one any more. */
export function oldMemberUnlisted(here: NodeSite): Verdict {
  const on = 'member-changed';
  const answers = listHealthyAnswers(here, here.subject);
  if (answers.length === 0) return notYet(on, 'no other member is healthy');
  return answers.some(({ voters, nonVoters = [] }) => [...voters, ...nonVoters].includes(here.subject))
    ? notYet(on, `a member still lists ${here.subject}`)
    : holds(on, 'no member lists it');
}

/** Gate: the old member has not joined again, as it does if its unit is started. */
export function oldMemberStaysOut(here: NodeSite): Verdict {
  const unlisted = oldMemberUnlisted(here);
  const isBack = unlisted.kind !== 'holds' && listHealthyAnswers(here).length > 0;
  return isBack ? reopen('member-changed', 'remove-member', `${here.subject} has joined again`) : unlisted;
}

/** The answers of the expected members that are healthy voters, apart from `except`. */
export function listHealthyAnswers(here: NodeSite, except?: string): readonly MemberAnswer[] {
  const { observation, plan } = here;
  const { freshMs } = plan.settings;
  return expectedMembers(here)
    .filter((name) => name !== except && isHealthyVoter(observation, name, freshMs))
    .flatMap((name) => answerOf(observation, name, freshMs) ?? []);
}
