import type { RehearsedService } from '../rehearsed-service.js';
import type { ScenarioResult } from '../scenario/scenario.js';
import type { LiveStatus } from '../watch/live-status.js';

/** The clients run for at least this long (ms) after the last change, so that they measure its late effects. */
const quietMs = 3_000;

/** When a scenario last changed the cluster (epoch ms); undefined if the journal cannot tell. Pure. */
export function findLastChange(
  { own }: Pick<RehearsedService, 'own'>,
  { run, followed, finalized }: Pick<ScenarioResult, 'finalized' | 'followed' | 'run'>,
): number | undefined {
  // A definition's cluster settings and hooks follow its run.
  return own === undefined ? (finalized?.to ?? (followed ?? run)?.entries.at(-1)?.at) : undefined;
}

/**
 * How much longer the clients must run once a scenario has ended (ms). Undisturbed time since the last change counts, such as that of the
 * final check for drift. Pure.
 */
export function computeRemainingQuietMs({ at, disturbedAt }: LiveStatus, changedAt: number = at): number {
  const elapsedMs = Math.max(0, at - Math.max(disturbedAt, changedAt));
  return Math.max(0, quietMs - elapsedMs);
}
