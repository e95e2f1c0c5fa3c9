import { type HostLoad, parties } from '../host/waits.js';
import type { Leftovers } from '../leftovers/leftovers.js';
import type { Evidence } from '../checks/evidence.js';
import { judgeEvidence, buildRehearsalReport } from '../report/rehearsal-report.js';

/** Evaluates a rehearsal's observations, and returns the verdict with its causes, one per line. */
export function verdictOf(
  evidence: Evidence,
  left: Leftovers = { kind: 'nothing' },
): { readonly kind: string; readonly says: string } {
  const { verdict } = buildRehearsalReport(judgeEvidence(evidence), left);
  return { kind: verdict.kind, says: verdict.causes.map(({ says }) => says).join('\n') };
}

const everybody = ['kv-1', 'kv-2', 'kv-3', ...Object.values(parties)];

/** A host load in which every process waited all the time. It may excuse a slow upgrade, but never an unsafe one. */
export const busyHost: HostLoad = {
  measured: everybody,
  waits: everybody.map((who) => ({
    who,
    from: 0,
    to: Number.MAX_SAFE_INTEGER,
    ms: Number.MAX_SAFE_INTEGER,
  })),
  pressure: 1,
};
