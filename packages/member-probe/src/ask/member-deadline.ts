import type { MemberTiming } from '@moult/service';

/** A member that needs longer than this (ms) to report its status is not healthy. */
export const defaultMemberMs = 2_000;

/**
 * The most round trips of one query. They are needed on a new connection: the SSH channel, TLS and the login take up to eight, and the
 * query itself up to four.
 */
const queryRoundTrips = 12;

/** The time (ms) that one query may spend on the network. */
export function travelMs({ roundTripMs }: MemberTiming = {}): number {
  return queryRoundTrips * (roundTripMs?.() ?? 0);
}

/** The deadline of one query (ms): the member's own time, which the user's setting overrides, plus the time on the network. */
export function memberDeadlineMs(timing: MemberTiming = {}, ownMs: number = defaultMemberMs): number {
  const deadlineMs = (timing.memberMs ?? ownMs) + travelMs(timing) + (timing.extraMs?.() ?? 0);
  return Math.max(1, Math.min(deadlineMs, timing.remainingMs?.() ?? Infinity));
}
