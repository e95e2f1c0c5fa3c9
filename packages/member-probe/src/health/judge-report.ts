import { type Silence, silenceOf } from '../ask/errors.js';
import type { MemberHealth, MemberNumbers } from './health.js';
import type { MemberReason } from './reason.js';

/** The facts that a member reports about itself. */
export interface Answered {
  readonly kind: 'answered';
}

/** The result of querying one member directly. */
export interface MemberReport<Facts extends Answered> {
  /** The operator's name for this member: an address, or a node behind a tunnel. */
  readonly label: string;
  /** Time of the query, in milliseconds since the epoch by the local clock. */
  readonly at: number;
  readonly answer: Silence | Facts;
}

/** Queries one member. Any failure gives a `silent` report with the reason. Rejects only if the caller's signal aborts. */
export async function reportOf<Facts extends Answered>(
  label: string,
  { now, signal }: { readonly now: () => number; readonly signal?: AbortSignal },
  query: () => Promise<Facts>,
): Promise<MemberReport<Facts>> {
  const at = now();
  try {
    return { label, at, answer: await query() };
  } catch (error) {
    signal?.throwIfAborted();
    return { label, at, answer: silenceOf(error) };
  }
}

/** The facts of the members that responded. */
export function answersOf<Facts extends Answered>(seen: {
  readonly members: readonly MemberReport<Facts>[];
}): readonly Facts[] {
  return seen.members.flatMap(({ answer }) => (answer.kind === 'silent' ? [] : [answer]));
}

/** The service-specific rules for evaluating a member's facts. */
export interface Judging<Facts, Reason, Numbers> {
  /** When the health check began (milliseconds since the epoch). A response more than `freshMs` older than this is stale. */
  readonly at: number;
  readonly freshMs: number;
  readonly nameOf: (facts: Facts) => string;
  /** Evaluates every rule, so that the operator sees all problems at once. */
  readonly reasonsOf: (facts: Facts) => readonly Reason[];
  readonly numbersOf: (facts: Facts) => Numbers | null;
}

/** Evaluates one member's health. For every service, an unreachable member or a stale response is `unknown`. */
export function judgeReport<Facts extends Answered, Reason, Numbers extends MemberNumbers>(
  { label, at, answer }: MemberReport<Facts>,
  { at: now, freshMs: allowedMs, nameOf, reasonsOf, numbersOf }: Judging<Facts, Reason, Numbers>,
): MemberHealth<Reason | MemberReason, Numbers> {
  const unknown = { label, at, kind: 'unknown', numbers: null } as const;
  if (answer.kind === 'silent') {
    return { ...unknown, member: label, reasons: [answer] };
  }
  const member = nameOf(answer);
  const ageMs = now - at;
  if (ageMs > allowedMs) return { ...unknown, member, reasons: [{ kind: 'old-evidence', ageMs, allowedMs }] };
  const reasons = reasonsOf(answer);
  const kind = reasons.length === 0 ? 'healthy' : 'unhealthy';
  return { member, label, at, kind, reasons, numbers: numbersOf(answer) };
}
