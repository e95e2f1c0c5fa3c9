import type { LogPosition } from '@moult/member-probe/internal';
import type { MemberFacts } from './observation.js';

/** The size of a WAL page in bytes. Replication lag is counted in pages, so that the engine's lag limit of 250 corresponds to 2 MB. */
export const pageBytes = 8_192;

/** A standby that has received nothing for this long (ms) would count as cut off if the primary has written anything since. */
const quietMs = 1_000;

/** Whether a member reports that it accepts writes and that the leader lock is held. Without the lock it is about to step down. */
export function leads({ database, patroni }: MemberFacts): boolean {
  return !database.recovering && !patroni.unlocked;
}

/** Whether a standby is configured to replay its WAL late. */
export function isDelayed({ database: { recovering, delayMs = 0 } }: MemberFacts): boolean {
  return recovering && delayMs > 0;
}

/** A member's position in the WAL, in pages. A delayed standby only has to receive the WAL. Pure. */
export function positionOf(facts: MemberFacts): LogPosition {
  const { position, receiver, timeline } = facts.database;
  const isQuiet = (receiver?.silentMs ?? 0) > quietMs;
  const bytes = isQuiet || isDelayed(facts) ? (receiver?.received ?? position) : position;
  return {
    index: bytes / pageBytes,
    leaderTerm: leads(facts) ? timeline : null,
    ...(isQuiet && { tolerance: 0 }),
  };
}
