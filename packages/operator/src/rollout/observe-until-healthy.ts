import { gather, type LookPorts, type Observation, type Release } from '@moult/rolling-upgrade';

/**
 * On a busy host a machine takes longer than one look to let us in, and a member that was starved for a moment calls itself
 * unhealthy: four looks are some ten seconds there. Without them, a plan would be refused for members that are all well.
 */
const usualLooks = 4;

/** Credentials that are valid for this long (ms) outlast a run. */
export const neededMs = 3_600_000;

/** Between two observations (ms). */
const againMs = 1_000;

/** Looks at a cluster for a plan: again, a few times, while a member is silent or unhealthy whose machine runs. */
export async function observeUntilHealthy(
  ports: LookPorts,
  release: Pick<Release, 'cluster' | 'nodes'> & Partial<Pick<Release, 'strategy'>>,
  mostLooks: number = usualLooks,
): Promise<Observation> {
  for (let looks = 1; ; looks += 1) {
    const seen = await gather(ports, release);
    if (looks === mostLooks || !isWaitedFor(seen)) return seen;
    await ports.clock.sleep(againMs);
  }
}

/** Whether a member is not well although a machine of its node runs. Pure. */
function isWaitedFor({ cloud, service }: Observation): boolean {
  return service.members.some(
    ({ node, answer }) =>
      (answer.kind === 'silent' || !answer.healthy) &&
      cloud.instances.some((instance) => instance.node === node && instance.state === 'running'),
  );
}
