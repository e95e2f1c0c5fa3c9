import type { ListedMember } from '../client/members.js';
import type { MemberFacts } from '../gather/observation.js';

/** A member's name, or its hexadecimal ID if it never started. */
export function nameOf({ id, name }: ListedMember): string {
  return name ?? BigInt(id).toString(16);
}

/** The name that a member's own list has for its ID. */
export function ownName({ status, members }: Pick<MemberFacts, 'status' | 'members'>): string {
  const own = members.find(({ id }) => id === status.memberId);
  return own === undefined ? BigInt(status.memberId).toString(16) : nameOf(own);
}

/** The leader's name as one member knows it. */
export function leaderName({ status, members }: MemberFacts): string | null {
  if (status.leaderId === null) return null;
  const leader = members.find(({ id }) => id === status.leaderId);
  return leader === undefined ? BigInt(status.leaderId).toString(16) : nameOf(leader);
}

/** Names of the voters on one member's list, sorted, one entry a member. */
export function voterNames({ members }: MemberFacts): readonly string[] {
  return members
    .filter(({ learner }) => !learner)
    .map(nameOf)
    .sort();
}
