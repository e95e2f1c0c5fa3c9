import { gather } from '@moult/rolling-upgrade';
import {
  excuseLagBehindStall,
  listStalledNodes,
  type ObservationPorts,
  type Observation,
  type Release,
  type ObservedService,
} from '@moult/rolling-upgrade/internal';

/**
 * How often a cluster is observed before a member counts as unhealthy. On a busy host, an SSH login can outlast one observation and a
 * member may briefly report itself unhealthy; with fewer than four, plans for healthy clusters would be refused.
 */
const defaultObservations = 4;

/** Credentials that are valid for this long (ms) outlast a run. */
export const neededMs = 3_600_000;

/** The pause between two observations (ms). */
const againMs = 1_000;

/**
 * The time (ms) that each repeated observation adds to its deadlines, and the most that is added. A timeout on a busy or distant machine
 * says nothing about the member, and would recur with the same deadline.
 */
const extraStepMs = 2_500;
const maxExtraMs = 7_500;

/** The time that is currently added to the deadlines of one connection to a cluster. */
export class DeadlineExtension {
  readonly #active = new Set<{ readonly ms: number }>();

  /** Returns the added time in milliseconds. */
  readonly extraMs = (): number => Math.max(0, ...[...this.#active].map(({ ms }) => ms));

  /** Extends the deadlines by `ms` while `work` runs. */
  async extend<Result>(ms: number, work: () => Promise<Result>): Promise<Result> {
    const entry = { ms };
    this.#active.add(entry);
    return work().finally(() => this.#active.delete(entry));
  }
}

/** The ports of an observation outside a run. */
export interface ExtensiblePorts extends ObservationPorts {
  /** Omit if the deadlines are fixed. */
  readonly deadlines?: Pick<DeadlineExtension, 'extend'>;
  /** Adds the problems that the logs and disks of these nodes show. Omit if they cannot be read. */
  readonly inspect?: (seen: ObservedService, nodes: readonly string[]) => Promise<ObservedService>;
}

/**
 * Observes a cluster for a plan. Retries with longer deadlines while a member is unreachable or unhealthy although its instance is running, until it has failed
 * `maxObservations` times in a row. Failures are counted per member, so that a member that is down does not use up the retries of the
 * others. If members keep flapping, it gives up after twice as many observations.
 */
export async function observeUntilHealthy(
  ports: ExtensiblePorts,
  release: Pick<Release, 'cluster' | 'nodes'> & Partial<Pick<Release, 'strategy'>>,
  maxObservations: number = defaultObservations,
): Promise<Observation> {
  let failures: ReadonlyMap<string, number> = new Map();
  for (let observationCount = 1; ; observationCount += 1) {
    const extraMs = Math.min((observationCount - 1) * extraStepMs, maxExtraMs);
    const observe = (): Promise<Observation> => gather(ports, release);
    const seen = excuseLagBehindStall(await (ports.deadlines?.extend(extraMs, observe) ?? observe()));
    const before = failures;
    // EC2 may still list an instance that a run has just terminated. Only a caller that waits longer than usual expects one per node.
    const unsettled = [
      ...failingNodes(seen),
      ...(maxObservations > defaultObservations ? listDoubledNodes(seen) : []),
    ];
    failures = new Map(unsettled.map((node) => [node, (before.get(node) ?? 0) + 1]));
    // A node that reports a stall needs no second observation, which would only wait for its member again.
    const stalled =
      maxObservations > defaultObservations ? [] : listStalledNodes(seen).map(({ node }) => node);
    const isConfirmed = [...failures].every(
      ([node, count]) => count >= maxObservations || stalled.includes(node),
    );
    if (isConfirmed || observationCount === 2 * maxObservations) return addCauses(ports, seen);
    await ports.clock.sleep(againMs);
  }
}

/** Inspects only nodes whose instances have just answered, because an unreachable one would cost another timeout. */
async function addCauses({ inspect }: ExtensiblePorts, seen: Observation): Promise<Observation> {
  if (inspect === undefined) return seen;
  const reachable = seen.cloud.instances.filter(({ id }) =>
    seen.guests.some(({ instance, answer }) => instance === id && answer.kind === 'answered'),
  );
  return {
    ...seen,
    service: await inspect(
      seen.service,
      reachable.map(({ node }) => node),
    ),
  };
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

function listDoubledNodes({ cloud }: Observation): readonly string[] {
  const nodes = cloud.instances.flatMap(({ node, state }) => (state === 'terminated' ? [] : node));
  return nodes.filter((node, at) => nodes.indexOf(node) !== at);
}
