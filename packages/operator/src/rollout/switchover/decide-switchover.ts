import type { MemberAnswer, ServiceTraits } from '@moult/rolling-upgrade';
import {
  describeProblems,
  type ImageCheck,
  listProblems,
  type ObservedService,
} from '@moult/rolling-upgrade/internal';
import type { Reason } from '@moult/service';

/** A move of the leader from one node to another. */
export interface Transfer {
  readonly from: string;
  readonly to: string;
}

/** Why the leader cannot be moved. */
export interface SwitchoverRefusal {
  readonly kind: 'refused';
  readonly reason: Reason;
  /** Whole sentences. */
  readonly because: readonly string[];
  /** Set if the next observation may differ, because members are queried at slightly different times. */
  readonly isTransient?: true;
}

/** What a switchover does next. */
export type SwitchoverDecision =
  | ({ readonly kind: 'transfer' } & Transfer)
  | { readonly kind: 'already-leads'; readonly leader: string }
  | SwitchoverRefusal;

/** The input of {@link decideSwitchover}. */
export interface SwitchoverFacts {
  readonly seen: ObservedService;
  readonly traits: Pick<ServiceTraits, 'leadership' | 'name'>;
  /** The node that is to lead. Undefined selects the most advanced one that can. */
  readonly candidate: string | undefined;
  /** The engine setting `maxLag`, in log entries. */
  readonly maxLag: number;
}

/** Decides whether the leader can be moved, and to which node. Pure. */
export function decideSwitchover(facts: SwitchoverFacts): SwitchoverDecision {
  const { seen, traits, candidate } = facts;
  // The traits may depend on the version, which is unknown unless a member has responded.
  const isKnown = seen.members.some(({ answer }) => answer.kind === 'answered');
  if (isKnown && traits.leadership !== 'transfer') return refuseUnsupported(traits);
  const leader = findLeader(seen);
  if (leader === null)
    return refuse('member-unhealthy', ['The members do not agree on a leader.', ...listUnhealthy(seen)]);
  if (leader === candidate) return { kind: 'already-leads', leader };
  return findClusterObstacle(seen, leader) ?? chooseCandidate(facts, leader);
}

/** The refusal for a service that cannot transfer leadership. Pure. */
export function refuseUnsupported({ name, leadership }: SwitchoverFacts['traits']): SwitchoverRefusal {
  return refuse('not-supported', [
    leadership === 'none'
      ? `${name} has no leader.`
      : `Moult cannot transfer leadership in this version of ${name}: it elects a new leader only when the current one stops.`,
  ]);
}

/** The leader that every healthy member reports. Null if they disagree, or one has none. Pure. */
export function findLeader({ members }: ObservedService): string | null {
  const reported = members.flatMap(({ answer }) =>
    answer.kind === 'answered' && answer.healthy ? [answer.leader ?? null] : [],
  );
  return new Set(reported).size === 1 ? (reported[0] ?? null) : null;
}

/** A sentence for each member that is not healthy, apart from `exempt`. Pure. */
export function listUnhealthy({ members }: ObservedService, exempt?: string): readonly string[] {
  return members.flatMap((member) => {
    const problems = member.node === exempt ? [] : listProblems(member);
    return problems.length === 0 ? [] : [`${member.node} is not healthy: ${describeProblems(problems)}.`];
  });
}

/** Safety rule: the leader may be unhealthy, but every other member must be healthy, because the leader is out during the transfer. */
function findClusterObstacle(seen: ObservedService, leader: string): SwitchoverRefusal | null {
  const unhealthy = listUnhealthy(seen, leader);
  if (unhealthy.length > 0) return refuse('member-unhealthy', unhealthy);
  if (findAnswer(seen, leader) === undefined)
    return refuse('member-unhealthy', [`The leader ${leader} does not respond, so it cannot hand over.`]);
  const unsafe = seen.unsafe.map((one) => `${one.node}: ${one.setting} = ${one.value}: ${one.because}.`);
  if (unsafe.length > 0) return refuse('unsafe-setting', unsafe);
  const busy = (seen.waitsFor ?? []).map((work) => `The cluster is busy: ${work}.`);
  return busy.length > 0 ? refuse('member-unhealthy', busy) : null;
}

function chooseCandidate(facts: SwitchoverFacts, leader: string): SwitchoverDecision {
  const { seen, candidate } = facts;
  const position = (node: string): number => findAnswer(seen, node)?.appliedIndex ?? 0;
  const nodes = (candidate === undefined ? seen.members.map(({ node }) => node) : [candidate])
    .filter((node) => node !== leader)
    .toSorted((one, other) => position(other) - position(one));
  if (nodes.length === 0) return refuse('not-supported', [`${leader} is the only member.`]);
  const refusals: SwitchoverRefusal[] = [];
  for (const to of nodes) {
    const refusal = findBar(seen, to) ?? findLag(facts, { from: leader, to });
    if (refusal === null) return { kind: 'transfer', from: leader, to };
    refusals.push(refusal);
  }
  const because = refusals.flatMap((one) => one.because);
  return { ...(refusals.find(({ isTransient }) => isTransient) ?? refuse('not-supported', [])), because };
}

/** Safety rule: a member that the service bars from leading never becomes the candidate. */
function findBar(seen: ObservedService, node: string): SwitchoverRefusal | null {
  const answer = findAnswer(seen, node);
  if (answer?.voters.includes(node) !== true)
    return refuse('not-supported', [`${node} cannot lead, because it has no vote.`]);
  const because = `${node} cannot lead: a tag, its priority or its mode of replication excludes it.`;
  return answer.mayLead === false ? refuse('not-supported', [because]) : null;
}

/** Safety rule: the candidate has the leader's data, because writes are unavailable until it has caught up. */
function findLag({ seen, maxLag }: SwitchoverFacts, { from, to }: Transfer): SwitchoverRefusal | null {
  const [because] = listLags(findAnswer(seen, from) ?? {}, findAnswer(seen, to) ?? {}, maxLag);
  if (because === undefined) return null;
  return { ...refuse('member-unhealthy', [`${to} has not caught up: ${because}.`]), isTransient: true };
}

type Replica = Pick<MemberAnswer, 'appliedIndex' | 'digest' | 'waitsFor'>;

function listLags(leader: Replica, candidate: Replica, maxLag: number): readonly string[] {
  if (leader.appliedIndex === undefined || candidate.appliedIndex === undefined)
    return ['its lag is unknown'];
  const lag = leader.appliedIndex - candidate.appliedIndex;
  return [
    ...(candidate.waitsFor ?? []),
    ...(lag > maxLag ? [`it is ${String(lag)} entries behind, and maxLag is ${String(maxLag)}`] : []),
    ...(leader.digest === candidate.digest ? [] : ["its data differs from the leader's"]),
  ];
}

/**
 * Safety rule: the candidate's image has everything that the data gets from the leader's. The images differ after an aborted upgrade.
 * Pure.
 */
export function findImageObstacle(
  { from, to }: Transfer,
  checks: Readonly<Record<keyof Transfer, ImageCheck>>,
): SwitchoverRefusal | null {
  const met = checks.from.requirements.flatMap(({ name, problem }) => (problem === undefined ? name : []));
  const lost = checks.to.requirements.flatMap(({ name, problem }) =>
    problem !== undefined && met.includes(name)
      ? `The image of ${to} lacks ${name}, which ${from} has: ${problem}`
      : [],
  );
  return lost.length === 0 ? null : refuse('image-incompatible', lost);
}

function findAnswer({ members }: ObservedService, node: string): MemberAnswer | undefined {
  const answer = members.find((member) => member.node === node)?.answer;
  return answer?.kind === 'answered' ? answer : undefined;
}

function refuse(reason: Reason, because: readonly string[]): SwitchoverRefusal {
  return { kind: 'refused', reason, because };
}
