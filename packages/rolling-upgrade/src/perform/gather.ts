import type { ObservedMember, Observation, ObservedService } from '../model/observation.js';
import { isMajorityDown, markLostQuorum } from '../model/lost-quorum.js';
import type { NodeSpec } from '../model/release.js';
import type { ObservationFocus } from '../model/service-call.js';
import { markStalledMembers } from '../model/stalled-volumes.js';
import type { Plan } from '../plan/plan.js';
import type { ServiceDriver } from './service-driver.js';
import type { RootsQuery } from '../model/roots.js';
import type { Ports, Restarts, Roots, ScalingGroup } from './ports.js';

/** The read-only ports that an observation needs. */
export interface ObservationPorts extends Pick<Ports, 'addProblems' | 'clock' | 'eyes'> {
  readonly driver: Pick<ServiceDriver, 'look'>;
  readonly roots?: Pick<Roots, 'look'>;
  readonly restarts?: Pick<Restarts, 'look'>;
  readonly scalingGroup?: Pick<ScalingGroup, 'look'>;
}

/** The cluster to observe. The strategy determines whether root volumes, units or a group are queried. */
type ObservationTarget = Pick<Plan, 'cluster' | 'nodes'> & Partial<Pick<Plan, 'inPlace' | 'strategy'>>;

/** The cloud resources to query, including replaced root volumes. The instances' current root volumes need not be listed. */
interface CloudQuery extends Omit<RootsQuery, 'instances'> {
  /** The nodes whose instances, volumes and snapshots are queried. Default: all. */
  readonly nodes?: readonly string[] | undefined;
  /** The members that are queried. Default: all nodes. */
  readonly members?: readonly string[] | undefined;
  readonly focus?: ObservationFocus;
}

/**
 * Observes the cloud, the instances and the service once. Only the instances of the nodes in `inHand` are queried directly (default: all).
 * The timestamp is taken before the first query, so no data is older than it says. A member whose instance reports a stalled volume is unhealthy.
 */
export async function gather(
  ports: ObservationPorts,
  plan: ObservationTarget,
  inHand?: ReadonlySet<string>,
  asked: CloudQuery = { volumes: [], snapshots: [], tasks: [] },
): Promise<Observation> {
  const at = ports.clock.now();
  const names = asked.members ?? plan.nodes.map((node) => node.name);
  const members = listMembers(plan, names);
  const machines = observeCloudAndGuests(ports, plan, { inHand, asked });
  const majorityDown = machines.then(
    (seen) => isMajorityDown(members, seen),
    () => false,
  );
  const [seenMachines, service, scalingGroup] = await Promise.all([
    machines,
    ports.driver.look(names, asked.focus, majorityDown).then(shareLists),
    plan.strategy === 'group' ? ports.scalingGroup?.look(names) : undefined,
  ]);
  const roundTripMs = ports.eyes.roundTripMs?.() ?? 0;
  const seen = markStalledMembers({
    at,
    ...seenMachines,
    service: ports.addProblems?.(service) ?? service,
    ...(scalingGroup && { scalingGroup }),
    ...(asked.nodes === undefined ? {} : { shown: asked.nodes }),
    ...(roundTripMs === 0 ? {} : { roundTripMs }),
  });
  return markLostQuorum(members, seen);
}

/** A group's successor has no planned volume, even if it has the name of a former node. */
function listMembers(
  { strategy, nodes }: ObservationTarget,
  names: readonly string[],
): readonly Pick<NodeSpec, 'name' | 'volume'>[] {
  const volumes = new Map(strategy === 'group' ? [] : nodes.map(({ name, volume }) => [name, volume]));
  return names.map((name) => ({ name, volume: volumes.get(name) ?? '' }));
}

/** Deduplicates equal member lists. Most members report the same one, and comparing them all would be quadratic in the cluster size. */
function shareLists(service: ObservedService): ObservedService {
  const lists: (readonly string[])[] = [];
  const shared = (list: readonly string[]): readonly string[] => {
    const same = lists.find((one) => isSame(one, list));
    if (same === undefined) lists.push(list);
    return same ?? list;
  };
  const members = service.members.map((member): ObservedMember => {
    const { answer } = member;
    if (answer.kind === 'silent') return member;
    const { voters, sees } = answer;
    return { ...member, answer: { ...answer, voters: shared(voters), ...(sees && { sees: shared(sees) }) } };
  });
  return { ...service, members };
}

function isSame(list: readonly string[], other: readonly string[]): boolean {
  return list.length === other.length && list.every((name, at) => name === other[at]);
}

async function observeCloudAndGuests(
  ports: ObservationPorts,
  plan: ObservationTarget,
  { inHand, asked }: { readonly inHand: ReadonlySet<string> | undefined; readonly asked: CloudQuery },
): Promise<Pick<Observation, 'cloud' | 'guests' | 'units'>> {
  const { eyes } = ports;
  const { nodes, members: _, focus: __, ...askedOfRoots } = asked;
  const shown = nodes === undefined ? plan.nodes : plan.nodes.filter(({ name }) => nodes.includes(name));
  const volumes = shown.map((node) => node.volume);
  const cloud = await eyes.cloud(plan.cluster, volumes, nodes);
  const alive = cloud.instances.filter(({ state }) => state === 'running' || state === 'pending');
  const machines = alive.filter(({ node }) => inHand === undefined || inHand.has(node)).map(({ id }) => id);
  if (plan.strategy === 'restart' && ports.restarts !== undefined) {
    // A script may restart any member, so its plan needs the units of all.
    const hasScript = plan.inPlace?.script !== undefined;
    const withUnits = hasScript ? alive.map(({ id }) => id) : machines;
    const [guests, units] = await Promise.all([
      eyes.guests(machines),
      ports.restarts.look(withUnits, hasScript),
    ]);
    return { cloud, guests, units };
  }
  if (plan.strategy !== 'replace-root-volume' || ports.roots === undefined)
    return { cloud, guests: await eyes.guests(machines) };
  const roots = await ports.roots.look({ instances: alive.map(({ id }) => id), ...askedOfRoots });
  const rootOf = new Map(
    roots.attached.flatMap(({ instance, volume }) => (volume === null ? [] : [[instance, volume] as const])),
  );
  return { cloud: { ...cloud, roots }, guests: await eyes.guests(machines, rootOf) };
}
