import {
  AwsObserver,
  type ClusterSite,
  SshPool,
  Ec2Attachments,
  Ec2Machines,
  S3Journal,
  S3Pins,
  SshGuests,
} from '@moult/aws';
import {
  type Clients,
  ClusterSecrets,
  parameterFolders,
  type SshLogin,
  type SshSession,
  runScript,
} from '@moult/aws/internal';
import type { ClusterDescription } from '@moult/cluster-stack/internal';
import type { Ports, ServiceRules } from '@moult/rolling-upgrade';
import type { Plan } from '@moult/rolling-upgrade/internal';
import type { ServiceDefinition, ClusterConnection } from '@moult/service';
import { observerOf } from '../../rollout/members.js';
import { DeadlineExtension, type ExtensiblePorts } from '../../rollout/observe-until-healthy.js';
import type { TimeLimit } from '../../rollout/time-limit.js';
import { provideSnapshotKey } from '../../rollout/snapshot-key.js';
import { hostOf } from '../../account/host-of.js';
import { MemberInspector, readKnownSecrets } from '../../rollout/diagnosis/member-inspector.js';
import { openLease } from '../../state/lease.js';
import { memoize } from '../../account/memoize.js';
import { runnerClock } from '../../account/runner-clock.js';
import { stableDials } from '../../account/stable-dials.js';
import { requireProvisioning } from '../release/desired-deployment.js';
import { withStartChecks } from './check-starts.js';
import { memberRebuilder } from './rebuild-member.js';
import { withVolumeUse } from './record-volume-use.js';
import { createResizePorts } from './resize-ports.js';
import { createRestarts } from './restart-port.js';

/** The inputs for connecting to a cluster's instances. */
export interface ClusterTarget {
  readonly clients: Clients;
  readonly description: ClusterDescription;
  readonly service: ServiceDefinition;
  readonly stateBucket: string;
  readonly login: SshLogin;
  /** Whether machines are reached at their private address, or at the public one where they have one. */
  readonly reachedAt: 'private' | 'public';
  /** Tags for resources that the engine creates. Equal for every run of one plan. */
  readonly tags: Readonly<Record<string, string>>;
  /** Shared SSH sessions. Omit to open and close separate ones. */
  readonly sshPools?: SshPools;
  /** The engine setting `memberMs`. A run uses that of its plan instead, or a raised one. */
  readonly memberMs?: number | undefined;
  /** Limits the queries of observations. */
  readonly timeLimit?: TimeLimit | undefined;
  /** The names that `--accept-loss` gives. */
  readonly acceptedLosses?: readonly string[] | undefined;
}

/** A cluster target plus the rules, journal and snapshot folder that a run needs. */
export interface RunTarget extends ClusterTarget {
  readonly rules: ServiceRules;
  /** The name of the run and its journal, unique within the cluster. */
  readonly run: string;
  /** Folder for the service's own snapshots. */
  readonly snapshots: string;
  /** The run's plan. If omitted, the run neither rebuilds members nor tags volumes with their image. */
  readonly plan?: Plan;
  /** Whether a leadership transfer may lose the state of this name. Default: it may lose none. */
  readonly acceptsLoss?: (name: string) => boolean;
}

/** A cluster opened for observation. The only possible changes are client writes to its members. */
export interface ObservedCluster extends AsyncDisposable {
  readonly observationPorts: ExtensiblePorts;
  readonly reach: ClusterConnection;
}

/** The engine's ports for a cluster, and a connection to its members for other callers. */
export interface OpenCluster extends AsyncDisposable {
  readonly ports: Ports;
  readonly reach: ClusterConnection;
}

/** How long volume snapshots are kept (ms): two weeks. Once the new version has written data, they are the only way to roll back. */
const keepSnapshotsMs = 14 * 86_400_000;

/** SSH timeout (ms). A running instance responds within a second; after the timeout, the member counts as unreachable. */
const sshSessionMs = 3_000;

/** How long (ms) one EC2 lookup of the nodes' instances is reused, so that parallel queries of all members share it. */
const sameMomentMs = 300;

/** SSH sessions to the machines of a cluster: each is opened when it is first needed, and kept until this is disposed. */
export class SshPools implements AsyncDisposable {
  readonly #opened = new Map<string, SshPool>();
  readonly #shared: SshPools | undefined;

  /** With `shared`, this uses those sessions and leaves them open, because an Instance Connect Endpoint carries only 20. */
  constructor(shared?: SshPools) {
    this.#shared = shared;
  }

  /** The pool for one SSH user on one cluster. */
  to(route: ClusterTarget): SshPool {
    if (this.#shared !== undefined) return this.#shared.to(route);
    const key = `${clusterPrefix(route.description)} ${route.login.user}`;
    const opened = this.#opened.get(key) ?? createSshPool(route);
    this.#opened.set(key, opened);
    return opened;
  }

  /** Closes the sessions whose route has few connections. They are reopened on demand. */
  async yieldConnections(): Promise<void> {
    await Promise.all([...this.#opened.values()].map((one) => one.yieldConnections()));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const all = [...this.#opened.values()];
    this.#opened.clear();
    await Promise.all(all.map((one) => one[Symbol.asyncDispose]()));
  }
}

/** The cluster's key prefix in the state bucket. */
export function clusterPrefix(of: { readonly environment: string; readonly cluster: string }): string {
  return `moult/${of.environment}/${of.cluster}/`;
}

/** Creates the engine's ports for a run, by wiring it to EC2, S3, SSH and the service's driver. */
export function openCluster(access: RunTarget): OpenCluster {
  const { clients, description, stateBucket: bucket, service, rules, snapshots, acceptsLoss } = access;
  const prefix = clusterPrefix(description);
  let { memberMs } = access.plan?.settings ?? access;
  const { parts, sshPool, observer, reach, clock, close } = connectCluster(access, () => memberMs);
  const readSecrets = (): Promise<readonly string[]> => readKnownSecrets(reach);
  const guests = new SshGuests(parts, sshPool, service.name, { requireMark: true, readSecrets });
  const acceptedRevivals = [...(access.plan?.acceptedRevivals ?? []), ...(access.acceptedLosses ?? [])];
  const snapshotKey = provideSnapshotKey(clients.s3, description.region, { bucket, prefix });
  const basic: Ports = {
    machines: new Ec2Machines(parts),
    belongings: new Ec2Attachments(parts, { keepSnapshotsMs }),
    guests,
    driver: service.driver({
      connection: reach,
      rules,
      snapshots,
      snapshotKey,
      acceptsLoss,
      acceptedRevivals,
    }),
    eyes: observer,
    addProblems: new MemberInspector(service, reach).addKnownProblems,
    setMemberMs: (ms) => void (memberMs = ms),
    journal: new S3Journal(clients.s3, { bucket, prefix: `${prefix}journal/${access.run}/` }),
    lease: openLease({ s3: clients.s3, place: { bucket, prefix } }, () => clock.now()),
    clock,
  };
  const { plan } = access;
  if (plan === undefined) return { ports: basic, reach, [Symbol.asyncDispose]: close };
  const { rebuild, resize } = service;
  const instanceOf = (node: string): Promise<string> => observer.instanceOf(node, sameMomentMs);
  const members = { layout: description, connection: reach, guests, instanceOf };
  const rebuilding = rebuild && { rebuildMember: memberRebuilder({ ...members, rebuild }, plan) };
  const createMachines = (count: number): Ec2Machines => {
    const nodes = description.nodes.slice(0, count);
    const instanceTags = requireProvisioning(access).instanceTags({ ...description, nodes });
    return new Ec2Machines({ ...parts, site: { ...parts.site, nodes, instanceTags } });
  };
  const resizing = plan.resize && resize && createResizePorts({ ...members, resize, createMachines }, plan);
  const restarts = createRestarts(parts, { sshPool, readSecrets, keepSnapshotsMs }, service.name, plan);
  const ports = withVolumeUse({ ...basic, ...rebuilding, ...resizing, restarts }, clients.ec2Reads, plan);
  return { ports: withStartChecks(ports, plan), reach, [Symbol.asyncDispose]: close };
}

/** Opens a cluster without a run, for observations and client requests. */
export function openForObservation(route: ClusterTarget): ObservedCluster {
  const { observer, reach: unlimited, clock, deadlines, close } = connectCluster(route);
  const { timeLimit } = route;
  const reach = timeLimit?.apply(unlimited, route.service) ?? unlimited;
  const { inspect } = new MemberInspector(route.service, reach);
  return {
    observationPorts: {
      eyes: observer,
      clock,
      deadlines,
      inspect,
      timeLimit,
      driver: observerOf(route.service, reach, route.acceptedLosses),
    },
    reach,
    [Symbol.asyncDispose]: close,
  };
}

/** EC2's view of a cluster, and the SSH sessions to its machines. `readMemberMs` is called for each query. */
function connectCluster(route: ClusterTarget, readMemberMs = () => route.memberMs) {
  const { clients, description, service, sshPools } = route;
  const { ec2, ec2Reads } = clients;
  const clock = runnerClock();
  const now = (): number => clock.now();
  const provisioning = requireProvisioning(route);
  const instanceTags = provisioning.instanceTags(description);
  const site: ClusterSite = { ...description, tags: route.tags, instanceTags };
  const sshPool = sshPools?.to(route) ?? createSshPool(route);
  const deadlines = new DeadlineExtension();
  const { extraMs } = deadlines;
  const sessionOf = (instance: string): Promise<SshSession> =>
    sshPool.open(instance, sshSessionMs + extraMs());
  const observer = new AwsObserver({
    ec2Reads,
    site,
    doors: sshPool,
    service: service.name,
    now,
    extraMs,
    readSecrets: () => readKnownSecrets(reach),
  });
  const readSecrets = (): Promise<ReadonlyMap<string, string>> =>
    new ClusterSecrets(clients.ssm, description).read(
      provisioning.operatorSecrets,
      provisioning.optionalSecrets,
    );
  let secrets = memoize(readSecrets);
  const findInstance = (node: string): Promise<string> => {
    const finding = observer.instanceOf(node, sameMomentMs);
    return route.timeLimit?.exclude(finding) ?? finding;
  };
  const reach: ClusterConnection = {
    nodes: description.nodes.map(({ name }) => name),
    serviceAddresses: new Map(description.nodes.map((node) => [node.name, node.serviceAddress])),
    secrets: () => secrets(),
    forgetSecrets: () => {
      secrets = memoize(readSecrets);
    },
    operatorOnly: memoize(() => readOperatorSecrets(route)),
    forward: createForwarder(sessionOf, findInstance),
    run: async (node, script) => runScript(await sessionOf(await findInstance(node)), script),
    now,
    roundTripMs: () => sshPool.roundTripMs(),
    get memberMs() {
      return readMemberMs();
    },
    extraMs,
  };
  const close = async (): Promise<void> => {
    if (sshPools === undefined) await sshPool[Symbol.asyncDispose]();
  };
  return { parts: { ec2, ec2Reads, site, now }, sshPool, observer, reach, clock, deadlines, close };
}

function createSshPool({
  clients,
  description,
  stateBucket: bucket,
  login,
  reachedAt,
}: ClusterTarget): SshPool {
  const pins = new S3Pins(clients.s3, { bucket, prefix: `${clusterPrefix(description)}pins/` });
  return new SshPool({ ec2Reads: clients.ec2Reads, pins, login, hostOf: hostOf(reachedAt) });
}

/** Reads the existing secrets that the operator's client needs when authentication is on. */
async function readOperatorSecrets({
  clients,
  description: { environment, cluster },
  service,
}: ClusterTarget): Promise<ReadonlyMap<string, string>> {
  const { operatorOnlySecrets = [] } = requireProvisioning({ service });
  // Without such secrets, the caller needs no permission for their folder.
  if (operatorOnlySecrets.length === 0) return new Map();
  const at = { environment, cluster: parameterFolders(cluster).operators };
  const secrets = new ClusterSecrets(clients.ssm, at);
  const names = await secrets.list();
  return secrets.read(operatorOnlySecrets.filter((name) => names.includes(name)));
}

/**
 * Tunnels over SSH to a member's API, which listens on the instance's loopback address. A closed SSH session is reopened on the next
 * connection.
 */
function createForwarder(
  sessionOf: (instance: string) => Promise<SshSession>,
  findInstance: (node: string) => Promise<string>,
): ClusterConnection['forward'] {
  const stable = stableDials();
  const host = '127.0.0.1';
  return async (node, port) => {
    const instance = await findInstance(node);
    await sessionOf(instance);
    return stable({ instance, host, port }, async () => (await sessionOf(instance)).forward(host, port));
  };
}
