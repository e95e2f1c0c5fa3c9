import type { ClusterDescription } from '@moult/cluster-stack/internal';
import { hasLeader, hasPassed } from '@moult/rolling-upgrade/internal';
import type { ServiceDefinition } from '@moult/service';
import { observeCurrentRun, type ObservedRun } from '../../state/current-run.js';
import { emptyObservation } from '../../rollout/members.js';
import { recordsOf, type AccountSession } from '../session/cluster-session.js';

/** Reads the stack with the nodes that clients should use now. */
export async function readPublishedStack(
  session: AccountSession,
  stack: ClusterDescription,
): Promise<ClusterDescription> {
  if (stack.resize === undefined) return stack;
  const last = await observeCurrentRun(recordsOf(session));
  const count = countPublishedNodes(stack.resize, last, isLeaderOnly(session.release.service));
  return { ...stack, nodes: stack.nodes.slice(0, count) };
}

/**
 * The number of nodes that have DNS records during a resize that has `members` published nodes. Safety rule: the records cannot change while
 * the run is executing, so where clients must reach the leader, they list the new nodes from the start. Pure.
 */
export function countDnsNodes(
  service: ServiceDefinition,
  { to }: { readonly to: number },
  members: number,
): number {
  return isLeaderOnly(service) ? Math.max(members, to) : members;
}

/** Whether only the leader accepts writes. The drivers of such a database get all members in a connection string, and find it themselves. */
function isLeaderOnly(service: ServiceDefinition): boolean {
  return (
    service.client?.served?.buildConnectionString !== undefined &&
    hasLeader(service.rules(emptyObservation, '').traits)
  );
}

/**
 * The number of nodes that are published during a resize. Safety rule: any member can become the leader, so a leaving node stays until its
 * service has stopped. Where clients must reach the leader, a new node is published before it joins; elsewhere, once it has its vote. Pure.
 */
function countPublishedNodes(
  { from, to, after }: NonNullable<ClusterDescription['resize']>,
  { pointer, progress }: Pick<ObservedRun, 'pointer' | 'progress'>,
  needsLeader: boolean,
): number {
  const { plan, subjects } = progress;
  if (plan?.resize === undefined || pointer.record?.run === after) return from;
  const nodes = plan.moves.map(({ node }) => node);
  const remaining = nodes.filter((node) => !hasPassed(progress, node, 'take-down'));
  if (to < from) return to + remaining.length;
  const hasJoined = (node: string): boolean =>
    needsLeader
      ? subjects[node]?.steps['add-member'] !== undefined
      : hasPassed(progress, node, 'promote-member');
  return from + remaining.filter(hasJoined).length;
}
