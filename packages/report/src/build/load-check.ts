import type { ObservedLoad } from '../model/load.js';
import type { Check } from '../model/verdict.js';
import { formatRate } from '../words.js';

/** Safety rule: below half of its aim, a load shows nothing about a busy cluster, so the rehearsal cannot pass. Pure. */
export function checkLoad({ unit, aimPerSecond, reachedPerSecond, lastError }: ObservedLoad): Check {
  const name = 'the heavy load reached half of its aim';
  const rates = `${formatRate(reachedPerSecond, unit)} of ${formatRate(aimPerSecond, unit)}`;
  if (reachedPerSecond >= aimPerSecond / 2) return { name, held: 'yes', evidence: rates };
  const evidence = lastError === null ? `${rates}, without an error` : `${rates}; last error: ${lastError}`;
  return { name, held: 'undecided', evidence };
}
