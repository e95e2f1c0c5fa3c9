import { gather, type LookPorts, type Observation, type Release } from '@moult/rolling-upgrade';

/**
 * How often a cluster is observed before a member counts as unhealthy. On a busy host, an SSH login can outlast one observation and a
 * member may briefly report itself unhealthy; with fewer than four (about ten seconds), plans for healthy clusters would be refused.
 */
const defaultObservations = 4;

/** Credentials that are valid for this long (ms) outlast a run. */
export const neededMs = 3_600_000;

/** The pause between two observations (ms). */
const againMs = 1_000;

/** Observes a cluster for a plan. Retries a few times while a member is unreachable or unhealthy although its instance is running. */
export async function observeUntilHealthy(
  ports: LookPorts,
  release: Pick<Release, 'cluster' | 'nodes'> & Partial<Pick<Release, 'strategy'>>,
  maxObservations: number = defaultObservations,
): Promise<Observation> {
  for (let looks = 1; ; looks += 1) {
    const seen = await gather(ports, release);
    if (looks === maxObservations || !isWaitedFor(seen)) return seen;
    await ports.clock.sleep(againMs);
  }
}

/** Whether a member is unreachable or unhealthy although its node has a running instance. Pure. */
export function isWaitedFor({ cloud, service }: Observation): boolean {
  return service.members.some(
    ({ node, answer }) =>
      (answer.kind === 'silent' || !answer.healthy) &&
      cloud.instances.some((instance) => instance.node === node && instance.state === 'running'),
  );
}
