import { answerOf, electing, isElecting, isHealthyVoter } from '../../model/health.js';
import { asSet } from '../../model/index-of.js';
import { quorumOf } from '../../model/quorum.js';
import { holds, notYet, type Verdict } from '../../journal/verdict.js';
import { hasLeader } from '../../plan/traits.js';
import { expectedMembers, type NodeSite } from '../site.js';
import { groupsWithoutNode } from './replicas.js';

/**
 * Gate: the cluster keeps its quorum without this node. Every member is queried directly. A member does not count if it is unreachable or
 * unhealthy, if its answer is stale, or if another member has removed it from its voter list (its own configuration may be outdated). The
 * quorum is computed from the largest voter list that any member reports, so that a shrunken list cannot lower it. In a leaderless service,
 * each replica group has its own quorum.
 */
export function quorumWithoutNode(here: NodeSite): Verdict {
  const { observation, plan, node } = here;
  if (!hasLeader(plan.service)) return groupsWithoutNode(here);
  const { freshMs } = plan.settings;
  const expected = expectedMembers(here);
  const others = expected.filter((name) => name !== node.name);
  const answers = expected.map((name) => answerOf(observation, name, freshMs)).filter((one) => one !== null);
  const lists = [...new Set(answers.map((answer) => answer.voters))];
  const healthy = others.filter(
    (name) => isHealthyVoter(observation, name, freshMs) && lists.every((voters) => asSet(voters).has(name)),
  ).length;
  const needed = quorumOf(Math.max(expected.length, ...lists.map((voters) => voters.length)));
  const evidence = { healthy, needed, others: others.length };
  const says = `${String(healthy)} of ${String(others.length)} others are healthy voters, ${String(needed)} needed`;
  return healthy >= needed
    ? holds('quorum-without-node', says, evidence)
    : notYet('quorum-without-node', isElecting(observation, freshMs) ? electing : says, evidence);
}
