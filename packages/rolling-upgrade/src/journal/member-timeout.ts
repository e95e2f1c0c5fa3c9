import type { Fact } from './fact.js';

type DeadlinesRaised = Extract<Fact, { readonly kind: 'deadlines-raised' }>;

/**
 * Builds the fact that raises `memberMs`. Released versions reject a journal with an unknown fact or field, so the value is a prefix of the
 * reason, in a fact that raises no step's deadline.
 */
export function encodeMemberMs(memberMs: number, because: string): DeadlinesRaised {
  return { kind: 'deadlines-raised', deadlinesMs: {}, because: `memberMs=${String(memberMs)}: ${because}` };
}

/** Reads the value (ms) of {@link encodeMemberMs}. Undefined for a fact that raises steps, whose whole reason is a user's text. */
export function decodeMemberMs({ deadlinesMs, because }: DeadlinesRaised): number | undefined {
  if (Object.keys(deadlinesMs).length > 0) return undefined;
  const [, digits] = /^memberMs=([1-9]\d{0,7}): /.exec(because) ?? [];
  return digits === undefined ? undefined : Number(digits);
}
