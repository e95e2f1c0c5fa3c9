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

/**
 * Observes a cluster for a plan. Retries while a member is unreachable or unhealthy although its instance is running, until it has failed
 * `maxObservations` times in a row. Failures are counted per member, so that a member that is down does not use up the retries of the
 * others. If members keep flapping, it gives up after twice as many observations.
 */
export async function observeUntilHealthy(
  ports: LookPorts,
  release: Pick<Release, 'cluster' | 'nodes'> & Partial<Pick<Release, 'strategy'>>,
  maxObservations: number = defaultObservations,
): Promise<Observation> {
  let failures: ReadonlyMap<string, number> = new Map();
  for (let looks = 1; ; looks += 1) {
    const seen = await gather(ports, release);
    const before = failures;
    failures = new Map(failingNodes(seen).map((node) => [node, (before.get(node) ?? 0) + 1]));
    const isConfirmed = [...failures.values()].every((count) => count >= maxObservations);
    if (isConfirmed || looks === 2 * maxObservations) return seen;
    await ports.clock.sleep(againMs);
  }
}

/** Whether a member is unreachable or unhealthy although its node has a running instance. Pure. */
export function isWaitedFor(seen: Observation): boolean {
  return failingNodes(seen).length > 0;
}

function failingNodes({ cloud, service }: Observation): readonly string[] {
  return service.members
    .filter(({ answer }) => answer.kind === 'silent' || !answer.healthy)
    .map(({ node }) => node)
    .filter((node) => cloud.instances.some((one) => one.node === node && one.state === 'running'));
}
