import type { Duplex } from 'node:stream';
import {
  AwsObserver,
  type Clients,
  ClusterSecrets,
  type ClusterSite,
  SshPool,
  Ec2Attachments,
  Ec2Machines,
  parameterFolders,
  type SshLogin,
  S3Journal,
  S3Lease,
  S3Pins,
  SshGuests,
} from '@moult/aws';
import type { ClusterDescription } from '@moult/cluster-stack';
import type { Clock, LookPorts, Ports, ServiceRules } from '@moult/rolling-upgrade';
import type { ServiceDefinition, ClusterConnection } from '@moult/service';
import { observerOf } from '../../rollout/members.js';
import { hostOf } from '../../account/host-of.js';
import { memoize } from '../../program/memoize.js';
import { runnerClock } from '../../program/runner-clock.js';
import { provisioningOf } from '../release/cluster-release.js';

/** The way to a cluster's machines, before the first look. */
export interface ClusterTarget {
  readonly clients: Clients;
  readonly description: ClusterDescription;
  readonly service: ServiceDefinition;
  readonly stateBucket: string;
  readonly login: SshLogin;
  /** Whether machines are reached at their private address, or at the public one where they have one. */
  readonly reachedAt: 'private' | 'public';
  /** Tags for whatever the engine makes; equal for every run of one plan. */
  readonly tags: Readonly<Record<string, string>>;
  /** SSH sessions that are shared with everything else that is opened with them. Absent: it opens its own, and closes them. */
  readonly sshPools?: SshPools;
}

/** The same for who changes something there. */
export interface RunTarget extends ClusterTarget {
  readonly rules: ServiceRules;
  /** One run, one journal: names it within the cluster. */
  readonly run: string;
  /** Folder for the service's own snapshots. */
  readonly snapshots: string;
}

/** A cluster that is looked at: nothing of it can be changed from here but what its members are asked to write. */
export interface ObservedCluster extends AsyncDisposable {
  readonly eyes: LookPorts;
  readonly reach: ClusterConnection;
}

/** A cluster as the engine touches it, and the way to a member of it for everybody else. */
export interface OpenCluster extends AsyncDisposable {
  readonly ports: Ports;
  readonly reach: ClusterConnection;
}

/** A volume's snapshot is the only way back once the new version has written: kept for two weeks. */
const keepSnapshotsMs = 14 * 86_400_000;

/** Getting in takes a second on a machine that runs; longer means that the member is not to be had now. */
const sshSessionMs = 3_000;

/** Looks closer together than this are one: all members are asked side by side. */
const sameMomentMs = 300;

/** SSH sessions to the machines of a cluster: each is opened when it is first needed, and kept until this is disposed. */
export class SshPools implements AsyncDisposable {
  readonly #opened = new Map<string, SshPool>();

  /** Those of one account on the machines of one cluster. */
  to(way: ClusterTarget): SshPool {
    const key = `${clusterPrefix(way.description)} ${way.login.user}`;
    const opened = this.#opened.get(key) ?? newPool(way);
    this.#opened.set(key, opened);
    return opened;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const all = [...this.#opened.values()];
    this.#opened.clear();
    await Promise.all(all.map((one) => one[Symbol.asyncDispose]()));
  }
}

/** Where everything that Moult keeps of a cluster lies in the state bucket. */
export function clusterPrefix(of: { readonly environment: string; readonly cluster: string }): string {
  return `moult/${of.environment}/${of.cluster}/`;
}

/** The one lease of a cluster: whoever changes anything holds it. */
export function clusterLease(
  clients: Clients,
  at: { bucket: string; prefix: string },
  clock: Clock,
): S3Lease {
  return new S3Lease(clients.s3, { ...at, name: 'lease.json' }, () => clock.now());
}

/** Joins the engine to EC2, S3, SSH and a service. The one place that knows all of them. */
export function openCluster(access: RunTarget): OpenCluster {
  const { clients, description, stateBucket: bucket, service } = access;
  const prefix = clusterPrefix(description);
  const { parts, sshPool, observer, reach, clock, close } = connectCluster(access);
  const ports: Ports = {
    machines: new Ec2Machines(parts),
    belongings: new Ec2Attachments(parts, { keepSnapshotsMs }),
    guests: new SshGuests(parts, sshPool, service.name),
    driver: service.driver({ connection: reach, rules: access.rules, snapshots: access.snapshots }),
    eyes: observer,
    journal: new S3Journal(clients.s3, { bucket, prefix: `${prefix}journal/${access.run}/` }),
    lease: clusterLease(clients, { bucket, prefix }, clock),
    clock,
  };
  return { ports, reach, [Symbol.asyncDispose]: close };
}

/** The same without a run: for a look, and for a member that is asked as its clients ask it. */
export function openForObservation(way: ClusterTarget): ObservedCluster {
  const { observer, reach, clock, close } = connectCluster(way);
  return {
    eyes: { eyes: observer, clock, driver: observerOf(way.service, reach) },
    reach,
    [Symbol.asyncDispose]: close,
  };
}

/** EC2's view of a cluster, and the SSH sessions to its machines. */
function connectCluster(way: ClusterTarget) {
  const { clients, description, service, sshPools } = way;
  const { ec2, ec2Reads } = clients;
  const clock = runnerClock();
  const now = (): number => clock.now();
  const provisioning = provisioningOf(way);
  const instanceTags = provisioning.instanceTags(description);
  const site: ClusterSite = { ...description, tags: way.tags, instanceTags };
  const sshPool = sshPools?.to(way) ?? newPool(way);
  const observer = new AwsObserver({ ec2Reads, site, doors: sshPool, service: service.name, now });
  const reach: ClusterConnection = {
    nodes: description.nodes.map(({ name }) => name),
    secrets: memoize(() => new ClusterSecrets(clients.ssm, description).read(provisioning.operatorSecrets)),
    operatorOnly: memoize(() => operatorOnly(way)),
    forward: async (node, port) => forwarding(sshPool, await observer.instanceOf(node, sameMomentMs), port),
    now,
  };
  const close = async (): Promise<void> => {
    if (sshPools === undefined) await sshPool[Symbol.asyncDispose]();
  };
  return { parts: { ec2, ec2Reads, site, now }, sshPool, observer, reach, clock, close };
}

function newPool({ clients, description, stateBucket: bucket, login, reachedAt }: ClusterTarget): SshPool {
  const pins = new S3Pins(clients.s3, { bucket, prefix: `${clusterPrefix(description)}pins/` });
  return new SshPool({ ec2Reads: clients.ec2Reads, pins, login, hostOf: hostOf(reachedAt) });
}

/** What the operator's own client needs where members ask for a login, as far as the cluster has it. */
async function operatorOnly({
  clients,
  description: { environment, cluster },
  service,
}: ClusterTarget): Promise<ReadonlyMap<string, string>> {
  const { operatorOnlySecrets = [] } = provisioningOf({ service });
  const at = { environment, cluster: parameterFolders(cluster).operators };
  const secrets = new ClusterSecrets(clients.ssm, at);
  const names = await secrets.list();
  return secrets.read(operatorOnlySecrets.filter((name) => names.includes(name)));
}

/**
 * The machine that has the node's volume, and no other, is its member; its API listens on loopback. A session that has ended meanwhile is
 * opened anew with the next connection.
 */
async function forwarding(sshPool: SshPool, instance: string, port: number): Promise<() => Promise<Duplex>> {
  await sshPool.open(instance, sshSessionMs);
  return async () => (await sshPool.open(instance, sshSessionMs)).forward('127.0.0.1', port);
}
