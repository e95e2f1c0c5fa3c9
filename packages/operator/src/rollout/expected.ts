import type { Plan } from '@moult/rolling-upgrade/internal';

/**
 * EC2's time per node, excluding the bake time (ms): about 20 s to boot, 1 to 4 s each to attach and detach, and about 20 s for a new root
 * volume (AWS's figures).
 */
const machineMs = { swap: 15_000, replace: 45_000, 'replace-root-volume': 45_000 } as const;

/** The boot time of the first new instance (ms). Later instances add no time, because they boot while the previous node is replaced. */
const firstBootMs = 25_000;

/** The expected duration of a rollout without failures, in milliseconds. Pure. */
export function expectedMs({
  moves,
  settings,
  strategy,
}: Pick<Plan, 'moves' | 'settings' | 'strategy'>): number {
  const bakes = moves.reduce(
    (sum, { canary }) =>
      sum + (canary ? settings.canaryBakeMs : settings.bakeMs) + settings.passes * settings.pollMs,
    0,
  );
  return firstBootMs + moves.length * machineMs[strategy] + bakes;
}

/** Formats the expected duration for the operator. */
export function expectedLine(
  plan: Pick<Plan, 'moves' | 'settings' | 'strategy' | 'forms' | 'resize'>,
): string {
  if (plan.resize !== undefined)
    return 'expected: about a minute per node, plus the time that a new member takes to copy its data';
  if (plan.forms === 'yes') return 'all nodes start in parallel: expect about a minute';
  const minutes = Math.ceil(expectedMs(plan) / 60_000);
  const outage =
    plan.strategy === 'swap' ? 'its service restarts' : 'its machine boots and its service starts';
  return `expected: about ${String(minutes)} min, one node out at a time, while ${outage} and catches up`;
}
