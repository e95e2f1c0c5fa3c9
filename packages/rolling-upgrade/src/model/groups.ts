import { answerOf, isHealthyVoter } from './health.js';
import { asSet } from './index-of.js';
import type { Observation, ReplicaGroup } from './observation.js';

/** How many members of a replica group remain if some nodes are unavailable. */
export interface GroupTally {
  readonly group: string;
  readonly left: number;
  readonly of: number;
  readonly needs: number;
}

/**
 * Of the replica groups that contain `node`, the one with the fewest spare members if `node` stops. `isUp` says which other members count.
 * Null if it is in no group.
 */
export function weakestGroup(
  groups: readonly ReplicaGroup[],
  node: string,
  isUp: (name: string) => boolean,
): GroupTally | null {
  let weakest: GroupTally | null = null;
  for (const { name, members, needs } of groups) {
    if (!members.includes(node)) continue;
    const left = members.filter((member) => member !== node && isUp(member)).length;
    if (weakest === null || left - needs < weakest.left - weakest.needs)
      weakest = { group: name, left, of: members.length, needs };
  }
  return weakest;
}

/** A group's needs for rebuilding a member that is down. Where a quorum is all members, the others are all that a rebuild can get. */
export function toRebuildGroup(group: ReplicaGroup): ReplicaGroup {
  return { ...group, needs: Math.min(group.needs, group.members.length - 1) };
}

/** Whether a replica group has fewer members left than it needs. */
export function isShort(tally: GroupTally | null): tally is GroupTally {
  return tally !== null && tally.left < tally.needs;
}

/** Formats a tally: `keyspace orders: 1 of 3 replicas left, 2 needed`. */
export function describeTally({ group, left, of, needs }: GroupTally): string {
  return `${group}: ${String(left)} of ${String(of)} replicas left, ${String(needs)} needed`;
}

/**
 * The nodes in `names` that are healthy and that all their healthy peers report as up. A node's own report is not enough: it sees itself up
 * before its peers do, and they send it no requests until then.
 */
export function seenUp(
  observation: Observation,
  names: readonly string[],
  freshMs: number,
): ReadonlySet<string> {
  const healthy = names.filter((name) => isHealthyVoter(observation, name, freshMs));
  const views = [...new Set(healthy.map((name) => answerOf(observation, name, freshMs)?.sees ?? []))];
  return new Set(healthy.filter((name) => views.every((sees) => asSet(sees).has(name))));
}
