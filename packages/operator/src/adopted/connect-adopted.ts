import { consulLoopback } from '@moult/consul-probe/service';
import { etcd as etcdDefinition } from '@moult/etcd-probe/service';
import type { ClientSettings, ClientSupport } from '@moult/service';
import { withTunnel, type ConnectRequest } from '../tunnel/with-tunnel.js';
import { dialMember } from '../tunnel/dial-member.js';
import type { Account } from './cluster/account.js';
import { openAdopted } from './open-adopted.js';
import type { AdoptedCluster } from './cluster/record.js';

const clients: Readonly<Record<AdoptedCluster['service'], ClientSupport | undefined>> = {
  consul: consulLoopback.client,
  etcd: etcdDefinition.client,
};

/**
 * What `etcdctl` or `consul` must be told of the tunnel; certificates, tokens and users are those that the shell names already. Pure.
 */
export function adoptedSettings(
  { service, nodes: [first] }: Pick<AdoptedCluster, 'nodes' | 'service'>,
  addresses: readonly string[],
): ClientSettings {
  const { scheme = 'http', host = '', name = host } = first?.api ?? {};
  const urls = addresses.map((address) => `${scheme}://${address}`).join(',');
  if (service === 'etcd') return { variables: { ETCDCTL_API: '3', ETCDCTL_ENDPOINTS: urls }, files: {} };
  const tls = scheme === 'https' ? { CONSUL_TLS_SERVER_NAME: name } : { CONSUL_HTTP_SSL: null };
  return { variables: { CONSUL_HTTP_ADDR: urls, ...tls }, files: {} };
}

/** Lets clients on this machine reach an adopted cluster, as long as a program runs or until it is stopped. */
export async function connectAdopted(
  account: Account,
  cluster: AdoptedCluster,
  request: Omit<ConnectRequest, 'say' | 'stop'>,
): Promise<number> {
  const client = clients[cluster.service];
  if (client === undefined) throw new Error(`${cluster.service} has no client`);
  await using opened = await openAdopted(account, cluster);
  const members = cluster.nodes.map(({ name, api }) => dialMember(() => opened.forward(name, api)));
  const reached = {
    name: cluster.name,
    client: { ...client, settings: (addresses: readonly string[]) => adoptedSettings(cluster, addresses) },
    members,
    secrets: new Map<string, string>(),
    shell: account.typed.other('connect', '-- "$SHELL"'),
  };
  return await withTunnel(reached, { ...request, say: account.say, stop: account.interrupts.first });
}
