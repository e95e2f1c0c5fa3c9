import {
  type HostKey,
  inspectMachine,
  type InstanceSelection,
  type InstanceSurvey,
  runScript,
  type SshSession,
  surveyInstances,
} from '@moult/aws/internal';
import { hasLeader } from '@moult/rolling-upgrade/internal';
import type { AdoptionSupport, ClusterHealth } from '@moult/service';
import { emptyObservation } from '../../rollout/members.js';
import type { Account } from '../cluster/account.js';
import { readMemberAccess } from '../cluster/member-access.js';
import type { MemberReach } from '../cluster/member-reach.js';
import type { AdoptedCluster, MemberNode } from '../cluster/record.js';
import { loadAdoptableServices, descriptionSource } from '../cluster/services.js';
import { askMembers, type Readers } from './ask-members.js';
import { acceptLosses, type Finding } from './finding.js';
import { instanceLabel, judgeInstances } from './instances.js';
import { carriedFiles, type FileOptions, judgeLostFiles } from './lost-files.js';
import { judgeMachine, type ServiceChoice, type SurveyedMachine, servicesDiffer } from './machines.js';
import { reasonOf } from './member-api.js';
import { type NamedMachine, nameMember } from './name-member.js';
import { offerGroup } from './offer-group.js';
import { type MachineLoginOptions, type OpenMachine, openMachines } from './open-machines.js';
import { findRestartHazards, type KnownServices, toRestartNode } from './restart-hazards.js';

/** The options of a survey. */
export interface SurveyRequest extends FileOptions {
  readonly meant: InstanceSelection;
  /** The name of the cluster's service; null to detect it. */
  readonly service: string | null;
  readonly login: MachineLoginOptions;
  /** `to-move`: data on a root volume is not a blocker, because `--move-data` will move it. */
  readonly rootData?: 'to-move';
  /** The names from `--accept-loss`: other servers on the machines, and folders outside the data volume. */
  readonly acceptedLosses?: readonly string[] | undefined;
}

/** The observed state of a cluster that Moult did not create. */
export interface ClusterSurvey {
  readonly findings: readonly Finding[];
  readonly instances: readonly InstanceSurvey[];
  /** The fields of the cluster's record; null if any could not be determined. */
  readonly found: Omit<AdoptedCluster, 'blockers' | 'name' | 'terraform' | 'version'> | null;
  readonly members: ClusterHealth['members'];
  /** The kind of client that can read the service's data; absent if the members were not queried. */
  readonly readers?: Readers;
  /** Set if the service has no leader, so that the number of nodes may be even. */
  readonly isLeaderless?: boolean;
  /** The service's word for its credentials in messages, such as "token". */
  readonly loginTerm?: string | undefined;
  /** The verified host keys, by root volume. */
  readonly hostKeys: ReadonlyMap<string, readonly HostKey[]>;
}

/**
 * Inspects EC2, the instances and the members without changing anything. Anything that cannot be determined is listed in `findings`.
 * Rejects if the user interrupts it. Tests replace `logIn`.
 */
export async function surveyCluster(
  account: Account,
  asked: SurveyRequest,
  logIn: typeof openMachines = openMachines,
): Promise<ClusterSurvey> {
  const instances = await surveyInstances(account.clients.ec2Reads, asked.meant);
  const seen = judgeInstances(asked.meant, instances);
  const running = instances.filter(({ state }) => state === 'running');
  const nothing = { instances, found: null, members: [], hostKeys: new Map<string, never>() };
  if (running.length === 0) return { ...nothing, findings: seen };
  account.say(`inspecting ${running.map(({ id }) => id).join(', ')}`);
  const { machines: open, findings: closed } = await logIn(account, running, asked.login);
  const close = (): Promise<unknown> =>
    Promise.all(open.map(({ session }) => session[Symbol.asyncDispose]()));
  const { first: interrupt } = account.interrupts;
  // Closing the sessions ends pending inspections immediately.
  const leave = (): void => void close();
  interrupt.addEventListener('abort', leave, { once: true });
  try {
    interrupt.throwIfAborted();
    const inside = await surveyInside(account, open, asked);
    interrupt.throwIfAborted();
    const { known } = inside;
    // If all members were identified, messages name each node after its member instead of its instance, to match the printed table.
    const named =
      known.length < instances.length
        ? inside.machines
        : known.map((one) => ({ ...one, node: one.member.name }));
    const files = named.flatMap(({ node, machine }) =>
      machine.server === null ? [] : [{ node, ...machine.server }],
    );
    const findings = [...seen, ...closed, ...inside.findings, ...judgeLostFiles(files, asked)];
    const [first] = known;
    if (first === undefined || known.length < instances.length || open[0] === undefined)
      return { ...nothing, findings };
    const { server, service } = first;
    const reach = await openMemberReach(account, service.adoption, { open, known });
    const nodes = known.map((one) => buildNode(one, server.unit, asked));
    const [{ members, readers, findings: unhealthy }, hazards] = await Promise.all([
      askMembers(service, reach),
      listRestartHazards(open, { unit: server.unit, nodes }, { service, services: inside.services }),
    ]);
    interrupt.throwIfAborted();
    return {
      instances,
      findings: [...findings, ...unhealthy, ...hazards, ...offerGroup(service, nodes)],
      members,
      readers,
      isLeaderless: !hasLeader(service.rules(emptyObservation, '').traits),
      loginTerm: service.adoption.login?.term,
      hostKeys: new Map(
        open.flatMap(({ instance, session }) =>
          instance.root === undefined ? [] : [[instance.root, session.target.hostKeys] as const],
        ),
      ),
      found: {
        service: server.service,
        ...descriptionSource(account.services, server.service),
        unit: server.unit,
        login: {
          user: open[0].session.target.user,
          keyPair: open[0].instance.keyPair,
          reachedAt: asked.login.reachedAt,
        },
        nodes,
      },
    };
  } finally {
    interrupt.removeEventListener('abort', leave);
    await close();
  }
}

/** The survey of each machine has already reported the hazards that concern every strategy. */
async function listRestartHazards(
  open: readonly OpenMachine[],
  cluster: Pick<AdoptedCluster, 'nodes' | 'unit'>,
  known: KnownServices,
): Promise<readonly Finding[]> {
  const found = open.flatMap(({ instance, session }) =>
    cluster.nodes
      .filter((node) => node.instance === instance.id)
      .map((node) =>
        findRestartHazards(
          () => Promise.resolve(session),
          toRestartNode(cluster, node, known.service),
          known,
        ),
      ),
  );
  return (await Promise.all(found)).flat().filter(({ strategies }) => strategies !== undefined);
}

function buildNode({ member, server }: NamedMachine, clusterUnit: string, options: FileOptions): MemberNode {
  const files = carriedFiles(server, options);
  return {
    ...member,
    ...(server.unit === clusterUnit ? {} : { unit: server.unit }),
    ...(files.length === 0 ? {} : { files }),
  };
}

/** Inspects the machines, and builds a node for each one that is fully identified. */
async function surveyInside(
  account: Account,
  open: readonly OpenMachine[],
  { service, rootData, carry = [], acceptedLosses }: SurveyRequest,
): Promise<{
  readonly machines: readonly SurveyedMachine[];
  readonly known: readonly NamedMachine[];
  readonly services: ServiceChoice['services'];
  readonly findings: readonly Finding[];
}> {
  const choice = { services: await loadAdoptableServices(account.services, account.say), wanted: service };
  const asked = await Promise.all(open.map((machine) => askMachine(machine, choice, carry)));
  const machines = asked.flatMap((one) => ('machine' in one ? [one] : []));
  const silent = asked.flatMap((one) => ('machine' in one ? [] : [one]));
  const named = await Promise.all(
    machines.map((one) =>
      nameMember(
        account,
        one,
        open.find(({ instance }) => instance === one.instance),
      ),
    ),
  );
  return {
    machines,
    services: choice.services,
    known: named.flatMap((one) => ('member' in one ? [one] : [])),
    findings: [
      ...silent,
      ...servicesDiffer(machines),
      ...acceptLosses(
        machines.flatMap((one) => judgeMachine(one, choice, rootData)),
        acceptedLosses,
      ),
      ...named.flatMap((one) => ('kind' in one ? [one] : [])),
    ],
  };
}

/** Inspects one machine, or returns the blocker that says why it cannot be. */
export async function askMachine(
  { instance, session }: OpenMachine,
  { services, wanted }: ServiceChoice,
  carry: readonly string[],
): Promise<Finding | SurveyedMachine> {
  const node = instanceLabel(instance);
  const patterns = Object.fromEntries(services.map(({ name, adoption }) => [name, adoption.server]));
  const companions = Object.fromEntries(
    services.map(({ name, adoption }) => [name, adoption.companions ?? []]),
  );
  try {
    return {
      node,
      instance,
      machine: await inspectMachine(session, { patterns, companions, wanted, carry }),
    };
  } catch (error) {
    const says = `${reasonOf(error)}.`;
    const next = 'The user must be allowed to run sudo without a password: specify another user with --user.';
    return {
      kind: 'refused',
      reason: 'survey-failed',
      node,
      says,
      ...(says.includes('systemctl') ? {} : { next }),
    };
  }
}

async function openMemberReach(
  account: Account,
  adoption: AdoptionSupport,
  { open, known }: { readonly open: readonly OpenMachine[]; readonly known: readonly NamedMachine[] },
): Promise<MemberReach> {
  const sessionOf = (node: string): SshSession => {
    const id = known.find(({ member }) => member.name === node)?.instance.id;
    const session = open.find(({ instance }) => instance.id === id)?.session;
    if (session === undefined) throw new Error(`${node} is not a node of this cluster`);
    return session;
  };
  return {
    nodes: known.map(({ member }) => member),
    units: new Map(
      known.flatMap(({ member, server: { unit } }) => (unit === '' ? [] : [[member.name, unit]])),
    ),
    access: await readMemberAccess(adoption, account),
    now: () => account.now().getTime(),
    forward: (node, { host, port }) => Promise.resolve(() => sessionOf(node).forward(host, port)),
    run: (node, script) => runScript(sessionOf(node), script),
    roundTripMs: () => Math.max(0, ...open.map(({ session }) => session.roundTripMs?.() ?? 0)),
  };
}
