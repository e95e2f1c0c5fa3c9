import type { RehearsalOutcome } from '../report/outcome-schema.js';

/** One rehearsal of a campaign; figures are null where it ended before they could be told. */
export interface CampaignRun {
  readonly verdict: string;
  /** Why it is not green, a sentence each. */
  readonly causes: readonly string[];
  readonly wholeMs: number | null;
  readonly upgradeMs: number | null;
  readonly gapMs: number | null;
  readonly peakBytes: number | null;
}

/** One that ended before there was anything to judge. Pure. */
export function withoutReport(because: string): CampaignRun {
  const unknown = { wholeMs: null, upgradeMs: null, gapMs: null, peakBytes: null };
  return { ...unknown, verdict: 'ended without a report', causes: [because] };
}

/** What a campaign takes from the JSON that a rehearsal prints. Pure. */
export function runOf(outcome: RehearsalOutcome): CampaignRun {
  if (outcome.outcome !== 'told') return withoutReport(outcome.error);
  const { verdict, phases, ms, longestGapMs, peakBytes } = outcome;
  return {
    verdict: verdict.kind,
    causes: verdict.causes.map(({ says }) => says),
    wholeMs: ms,
    upgradeMs: phases.find(({ part }) => part === 'upgrade')?.ms ?? null,
    gapMs: longestGapMs,
    peakBytes,
  };
}
