import type { MemberSilence } from '../model/observation.js';
import { spanText } from '../model/time-text.js';
import type { Plan } from '../plan/plan.js';
import type { Situation } from './site.js';

type Run = Pick<Situation, 'plan' | 'progress'>;

/** The drivers' `memberMs` if neither the settings nor the service have one. */
const defaultMemberMs = 2_000;

/** The highest `memberMs` that a run can be raised to. It lets observations be ten minutes old, and a lease last half an hour. */
export const maxRaisedMemberMs = 300_000;

/** Returns a run's `memberMs`: the plan's, unless an operator has raised it. */
export function findMemberMs({ plan, progress }: Run): number {
  return progress.memberMs ?? plan.settings.memberMs ?? plan.service.queryMs ?? defaultMemberMs;
}

/** Returns why a run's `memberMs` cannot be raised to `ms`, as a sentence; null if it can. */
export function findInvalidMemberMs(run: Run, ms: number): string | null {
  const current = findMemberMs(run);
  if (Number.isInteger(ms) && ms >= current && ms <= maxRaisedMemberMs) return null;
  return `memberMs must be between its current ${spanText(current)} and ${spanText(maxRaisedMemberMs)}, in whole milliseconds.`;
}

/**
 * Returns the plan with the settings that a raised `memberMs` needs, and its original hash. Safety rule: the lease outlasts a call of three
 * slow queries.
 */
export function applyMemberMs(plan: Plan, memberMs: number | undefined): Plan {
  if (memberMs === undefined) return plan;
  const { settings } = plan;
  // Otherwise one member that hangs would make every observation stale.
  const freshMs = Math.max(settings.freshMs, 2 * memberMs);
  const callMs = Math.max(settings.callMs, 3 * memberMs);
  const leaseMs = Math.max(settings.leaseMs, 2 * callMs);
  return { ...plan, settings: { ...settings, memberMs, freshMs, callMs, leaseMs } };
}

/** Whether a query missed its deadline, in the words of the built-in drivers. Use it for advice only, never for a decision. */
export function isQueryTimeout({ because }: MemberSilence): boolean {
  return /\b(?:no answer within|over) \d+ ms\b/.test(because);
}
