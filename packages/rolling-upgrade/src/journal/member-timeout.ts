import type { Fact } from './fact.js';

type DeadlinesRaised = Extract<Fact, { readonly kind: 'deadlines-raised' }>;

/** The value (ms) to which a fact raises `memberMs`. Undefined for a fact that raises only the deadlines of steps. */
export function readMemberMs({ deadlinesMs, memberMs, because }: DeadlinesRaised): number | undefined {
  if (memberMs !== undefined || Object.keys(deadlinesMs).length > 0) return memberMs;
  // Earlier versions stored the value as a prefix of the reason.
  const [, digits] = /^memberMs=([1-9]\d{0,7}): /.exec(because) ?? [];
  return digits === undefined ? undefined : Number(digits);
}
