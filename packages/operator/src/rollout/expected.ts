import { type Plan, spanText } from '@moult/rolling-upgrade/internal';

/**
 * EC2's time per node, excluding the bake time (ms): about 20 s to boot, 1 to 4 s each to attach and detach, and about 20 s for a new root
 * volume (AWS's figures).
 */
const machineMs = {
  swap: 15_000,
  replace: 45_000,
  'replace-root-volume': 45_000,
  restart: 0,
  group: 60_000,
} as const;

/** The boot time of the first new instance (ms). Later instances add no time, because they boot while the previous node is replaced. */
const firstBootMs = 25_000;

/** The time that an instance takes to shut down and boot (ms). */
const rebootMs = 30_000;

type Estimated = Pick<Plan, 'inPlace' | 'moves' | 'settings' | 'strategy'> & {
  readonly service: Pick<Plan['service'], 'restartMs'>;
};

/** The expected duration of a rollout without failures, in milliseconds. Pure. */
export function expectedMs(plan: Estimated): number {
  const { settings } = plan;
  const waves = listWaves(plan).map((wave) => {
    const bakeMs = wave.some(({ canary }) => canary) ? settings.canaryBakeMs : settings.bakeMs;
    return estimateAbsenceMs(plan) + bakeMs + settings.passes * settings.pollMs;
  });
  return waves.reduce((sum, ms) => sum + ms, plan.strategy === 'restart' ? 0 : firstBootMs);
}

/** Formats the expected duration for the operator. A node's absence gets a figure only if the service states how long it takes to restart. */
export function expectedLine(plan: Estimated & Pick<Plan, 'forms' | 'resize'>): string {
  if (plan.resize !== undefined)
    return 'expected: about a minute per node, plus the time that a new member takes to copy its data';
  if (plan.forms === 'yes') return 'all nodes start in parallel: expect about a minute';
  const minutes = Math.ceil(expectedMs(plan) / 60_000);
  const unit = listWaves(plan).length === plan.moves.length ? 'node' : 'wave';
  const start = `expected: about ${String(minutes)} min, one ${unit} out at a time`;
  if (plan.strategy === 'group')
    return `expected: about ${String(minutes)} min, plus the time of the group's user data, hooks and load balancer; no member is out`;
  if (plan.inPlace?.script !== undefined) return `${start}, plus the time of the script on each node`;
  if (plan.service.restartMs !== undefined)
    return `${start}, for about ${spanText(estimateAbsenceMs(plan))} plus the time that it takes to catch up`;
  const boots = plan.strategy === 'restart' ? plan.inPlace?.reboot === true : plan.strategy !== 'swap';
  const outage = boots ? 'its machine boots and its service starts' : 'its service restarts';
  return `${start}, while ${outage} and catches up`;
}

function estimateAbsenceMs({ strategy, inPlace, service }: Estimated): number {
  return machineMs[strategy] + (inPlace?.reboot === true ? rebootMs : 0) + (service.restartMs ?? 0);
}

function listWaves({ moves }: Estimated): readonly Plan['moves'][] {
  return [...Map.groupBy(moves, ({ wave, node }) => wave ?? node).values()];
}
