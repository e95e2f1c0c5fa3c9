import type { Duplex } from 'node:stream';
import {
  type ConsulClient,
  consulClient,
  consulDriver,
  consulRules,
  httpTransport as consulTransport,
  snapshotFolder as consulSnapshots,
  traitsOf,
} from '@moult/consul-probe';
import {
  type EtcdClient,
  etcdClient,
  etcdDriver,
  etcdRules,
  httpTransport as etcdTransport,
  snapshotFolder as etcdSnapshots,
} from '@moult/etcd-probe';
import type { ServiceDriver, ServiceRules, ServiceSeen } from '@moult/rolling-upgrade';
import type { MemberAccess } from './member-access.js';
import type { AdoptedCluster, MemberApi } from './record.js';

/** The way to the members of an adopted cluster. */
export interface MemberReach {
  readonly nodes: readonly { readonly name: string; readonly api: MemberApi }[];
  /** A way to an address as the node's own machine reaches it. */
  forward(node: string, to: { readonly host: string; readonly port: number }): Promise<Dial>;
  readonly access: MemberAccess;
  readonly now: () => number;
}

type Dial = () => Promise<Duplex>;

/** The election timeout of a service that does not tell it: etcd's own default, and Consul's at its own default multiplier (ms). */
const electionTimeoutMs = { etcd: 1_000, consul: 5_000 } as const;

/** What the versions and settings of members allow; `version` counts where nobody answers. */
export function rulesFor(
  service: AdoptedCluster['service'],
  seen: ServiceSeen,
  version: string,
): ServiceRules {
  return service === 'etcd'
    ? etcdRules({ electionTimeoutMs: electionTimeoutMs.etcd })
    : consulRules(traitsOf(seen, { version, electionTimeoutMs: electionTimeoutMs.consul }));
}

/** The driver of a cluster's service. `snapshots` is a folder. */
export function driverFor(
  service: AdoptedCluster['service'],
  { rules, snapshots }: { readonly rules: ServiceRules; readonly snapshots: string },
  reach: MemberReach,
): ServiceDriver {
  const [nodes, { now }] = [reach.nodes.map(({ name }) => name), reach];
  if (service === 'etcd') {
    const connect = (node: string): Promise<EtcdClient> => etcdMember(reach, node);
    return etcdDriver({ rules, nodes, connect, snapshots: etcdSnapshots(snapshots), now });
  }
  const connect = (node: string): Promise<ConsulClient> => consulMember(reach, node);
  return consulDriver({ rules, nodes, connect, snapshots: consulSnapshots(snapshots), now });
}

/** A client of one node's member. */
export async function etcdMember(reach: MemberReach, node: string): Promise<EtcdClient> {
  const { address, options } = await wayTo(reach, node);
  const { login } = reach.access;
  return etcdClient(etcdTransport(address, options), login === undefined ? {} : { login });
}

/** A client of one node's server. */
export async function consulMember(reach: MemberReach, node: string): Promise<ConsulClient> {
  const { address, options } = await wayTo(reach, node);
  const { token } = reach.access;
  return consulClient(consulTransport(address, options), token === undefined ? {} : { token });
}

async function wayTo(reach: MemberReach, node: string) {
  const api = reach.nodes.find(({ name }) => name === node)?.api;
  if (api === undefined) throw new Error(`${node} is not a node of this cluster`);
  const { scheme, host, port, name = host } = api;
  const dial = await reach.forward(node, api);
  return {
    address: { scheme, host: name, port },
    options: { label: node, dial, ...(scheme === 'https' ? { tls: reach.access.tls } : {}) },
  };
}
