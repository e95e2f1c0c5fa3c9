import { byId, byInstance, byNode, groupByNode } from './index-of.js';
import type { Observation, ObservedInstance, ObservedMember } from './observation.js';
import type { ProblemKind } from './problem.js';
import { quorumOf } from './quorum.js';
import type { NodeSpec } from './release.js';

type Node = Pick<NodeSpec, 'name' | 'volume'>;
type Machines = Pick<Observation, 'cloud' | 'guests'>;

/** The problems which show that a member that does not answer takes no part in a quorum. */
const failures: ReadonlySet<ProblemKind> = new Set<ProblemKind>([
  'bad-setting',
  'crashing',
  'damaged-data',
  'stopped',
  'wrong-version',
]);

/** Whether EC2 and the instances show that too many members are down for the rest to form a quorum. Pure. */
export function isMajorityDown(nodes: readonly Node[], seen: Machines): boolean {
  return nodes.filter((node) => !isKnownDown(node, seen)).length < quorumOf(nodes.length);
}

/** Gives the problem `no-quorum` to the running members that do not answer while half or more of all nodes are known to be down. Pure. */
export function markLostQuorum(nodes: readonly Node[], seen: Observation): Observation {
  const answers = byNode(seen.service.members);
  const down = nodes.filter((node) => {
    const answer = answers.get(node.name)?.answer;
    if (answer?.kind !== 'silent') return false;
    return isKnownDown(node, seen) || answer.problems?.some(({ kind }) => failures.has(kind)) === true;
  });
  if (nodes.length - down.length >= quorumOf(nodes.length)) return seen;
  const names = down.map(({ name }) => name);
  const problems = [
    {
      kind: 'no-quorum',
      message: `it has no quorum, because ${names.join(', ')} ${names.length === 1 ? 'is' : 'are'} down`,
    },
  ] as const;
  const members = seen.service.members.map((member) =>
    !names.includes(member.node) && isUnexplained(member) && isReachable(member.node, seen)
      ? { ...member, answer: { ...member.answer, problems } }
      : member,
  );
  return { ...seen, service: { ...seen.service, members } };
}

/** Safety rule: neither a timeout nor a resource that is missing from a listing shows that a member is down. */
function isKnownDown({ name, volume }: Node, { cloud, guests }: Machines): boolean {
  const attachment = byId(cloud.volumes).get(volume)?.attachment;
  if (attachment?.kind === 'free') return true;
  const candidates = (groupByNode(cloud.instances).get(name) ?? []).filter(
    ({ id }) => attachment === undefined || id === attachment.instance,
  );
  return candidates.length > 0 && candidates.every((instance) => isIdle(instance, guests));
}

function isIdle({ id, state }: ObservedInstance, guests: Observation['guests']): boolean {
  if (state !== 'running' && state !== 'pending') return true;
  const guest = byInstance(guests).get(id)?.answer;
  return guest?.kind === 'answered' && (guest.service === 'stopped' || guest.crash !== undefined);
}

function isUnexplained({ answer }: ObservedMember): boolean {
  return answer.kind === 'silent' && answer.heard === undefined && answer.problems === undefined;
}

/** An instance that does not answer may hang, which a quorum would not cure. A run queries only the instances that it works on. */
function isReachable(node: string, { cloud, guests }: Machines): boolean {
  return (groupByNode(cloud.instances).get(node) ?? []).some(
    ({ id, state }) => state === 'running' && byInstance(guests).get(id)?.answer.kind !== 'silent',
  );
}
