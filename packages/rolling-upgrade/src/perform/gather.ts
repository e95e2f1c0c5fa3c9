import type { MemberSeen, Observation, ServiceSeen } from '../model/observation.js';
import type { Plan } from '../plan/plan.js';
import type { ServiceDriver } from './service-driver.js';
import type { RootsAsked } from '../model/roots.js';
import type { Ports, Roots } from './ports.js';

/** What a look needs of the world: nothing that could change it. */
export interface LookPorts extends Pick<Ports, 'clock' | 'eyes'> {
  readonly driver: Pick<ServiceDriver, 'look'>;
  readonly roots?: Pick<Roots, 'look'>;
}

/** Whose cluster is looked at, and by which strategy it is changed, where that matters for what is asked. */
type Looked = Pick<Plan, 'cluster' | 'nodes'> & Partial<Pick<Plan, 'strategy'>>;

/** What a run has to know of the root volumes that it replaced; the roots that instances have are seen too. */
interface AskedOfCloud extends Omit<RootsAsked, 'instances'> {
  /** The nodes whose instances, volumes and snapshots matter; absent: all. */
  readonly nodes?: readonly string[] | undefined;
}

/**
 * Looks at everything once. Of machines those of the nodes in `inHand` are asked, or all where nobody says. The time is
 * taken before the first question, so that nothing in an observation is older than it claims. Throws nothing away and
 * judges nothing.
 */
export async function gather(
  ports: LookPorts,
  plan: Looked,
  inHand?: ReadonlySet<string>,
  asked: AskedOfCloud = { volumes: [], snapshots: [], tasks: [] },
): Promise<Observation> {
  const at = ports.clock.now();
  const names = plan.nodes.map((node) => node.name);
  const [{ cloud, guests }, service] = await Promise.all([
    cloudAndGuests(ports, plan, { inHand, asked }),
    ports.driver.look(names).then(shareLists),
  ]);
  return { at, cloud, guests, service, ...(asked.nodes === undefined ? {} : { shown: asked.nodes }) };
}

/**
 * Keeps equal lists of members as one: most members have the same, and rules that compare all lists would otherwise take the square of the
 * cluster's size.
 */
function shareLists(service: ServiceSeen): ServiceSeen {
  const lists: (readonly string[])[] = [];
  const shared = (list: readonly string[]): readonly string[] => {
    const same = lists.find((one) => isSame(one, list));
    if (same === undefined) lists.push(list);
    return same ?? list;
  };
  const members = service.members.map((member): MemberSeen => {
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

async function cloudAndGuests(
  ports: LookPorts,
  plan: Looked,
  { inHand, asked }: { readonly inHand: ReadonlySet<string> | undefined; readonly asked: AskedOfCloud },
): Promise<Pick<Observation, 'cloud' | 'guests'>> {
  const { eyes } = ports;
  const { nodes, ...askedOfRoots } = asked;
  const shown = nodes === undefined ? plan.nodes : plan.nodes.filter(({ name }) => nodes.includes(name));
  const volumes = shown.map((node) => node.volume);
  const cloud = await eyes.cloud(plan.cluster, volumes, nodes);
  const alive = cloud.instances.filter(({ state }) => state === 'running' || state === 'pending');
  const machines = alive.filter(({ node }) => inHand === undefined || inHand.has(node)).map(({ id }) => id);
  if (plan.strategy !== 'replace-root-volume' || ports.roots === undefined)
    return { cloud, guests: await eyes.guests(machines) };
  const roots = await ports.roots.look({ ...askedOfRoots, instances: alive.map(({ id }) => id) });
  const rootOf = new Map(
    roots.attached.flatMap(({ instance, volume }) => (volume === null ? [] : [[instance, volume] as const])),
  );
  return { cloud: { ...cloud, roots }, guests: await eyes.guests(machines, rootOf) };
}
