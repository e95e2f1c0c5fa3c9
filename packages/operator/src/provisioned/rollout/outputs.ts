import { type ClusterSecrets, parameterFolders } from '@moult/aws';
import type { ClusterDescription } from '@moult/cluster-stack';
import type { ServiceDefinition } from '@moult/service';
import { columnLines } from '../../render/column-lines.js';

/** What applications and other stacks need to know of a cluster. It holds no secret. */
export interface Outputs {
  readonly environment: string;
  readonly cluster: string;
  readonly release: string;
  readonly region: string;
  readonly vpcId: string;
  /** Service addresses by node: they stay through every upgrade. */
  readonly addresses: Readonly<Record<string, string>>;
  /** URLs of the service's interface; empty where it is not open to clients. */
  readonly endpoints: readonly string[];
  /** Certificates (PEM) by which clients know the members; null where there are none. */
  readonly authority: string | null;
  /** Who may connect; null while nobody may. */
  readonly clients: ClusterDescription['clients'] | null;
  /** Records in a hosted zone; null where there are none. */
  readonly names: ClusterDescription['names'] | null;
}

/** What a description says to others. `authority`: as the service's secrets have it. Pure. */
export function outputsOf(
  description: ClusterDescription,
  { client }: Pick<ServiceDefinition, 'client'>,
  authority: string | null,
): Outputs {
  const { environment, cluster, release, region, vpcId, nodes, clients, names } = description;
  const port = client?.served?.port;
  return {
    environment,
    cluster,
    release,
    region,
    vpcId,
    addresses: Object.fromEntries(nodes.map(({ name, serviceAddress }) => [name, serviceAddress])),
    endpoints: isPortOpen(description, port)
      ? nodes.map(({ serviceAddress }) => `https://${serviceAddress}:${String(port)}`)
      : [],
    authority: authority === null ? null : certificatesOnly(authority),
    clients: clients ?? null,
    names: names ?? null,
  };
}

/** Whether applications may connect to a port of the members. Pure. */
export function isPortOpen(
  { clients }: Pick<ClusterDescription, 'clients'>,
  port: number | undefined,
): port is number {
  return clients?.ports.some((open) => open.port === port) === true;
}

/** Whoever may read parameters of the account reads these: a key that stands beside a certificate must not get there. */
function certificatesOnly(pem: string): string | null {
  const found = pem.match(/-----BEGIN CERTIFICATE-----.+?-----END CERTIFICATE-----/gs);
  return found === null ? null : found.join('\n');
}

/** The same as parameters that other stacks read: each a string, lists with commas in between. Pure. */
export function parametersOf({
  vpcId,
  addresses,
  endpoints,
  authority,
  clients,
  names,
}: Outputs): Readonly<Record<string, string>> {
  const all = {
    'vpc-id': vpcId,
    addresses: Object.values(addresses).join(','),
    endpoints: endpoints.join(','),
    authority: authority ?? '',
    'clients-security-group': clients?.securityGroupId ?? '',
    name: names?.cluster ?? '',
    'node-names': Object.values(names?.nodes ?? {}).join(','),
  };
  // SSM takes no empty value.
  return Object.fromEntries(Object.entries(all).filter(([, value]) => value !== ''));
}

/** Reads what the stack and the service's secrets say. */
export async function readOutputs(
  secrets: ClusterSecrets,
  description: ClusterDescription,
  service: ServiceDefinition,
): Promise<Outputs> {
  const name = service.client?.served?.authority;

  // A cluster of the release before may not have it yet.
  const isThere = name !== undefined && (await secrets.list()).includes(name);
  const authority = isThere ? ((await secrets.read([name])).get(name) ?? null) : null;
  return outputsOf(description, service, authority);
}

/** The outputs as text. Pure. */
export function outputLines(found: Outputs): readonly string[] {
  const { environment, cluster, region, addresses, clients } = found;
  const parameters = parametersOf(found);
  const ports = (clients?.ports ?? []).map(({ port, protocol }) => `${protocol} ${String(port)}`);
  const rows = [
    ...Object.entries(addresses).map(([node, address]) => [node, address]),
    ...Object.entries(parameters)
      .filter(([name]) => name !== 'addresses' && name !== 'authority')
      .map(([name, value]) => [name, value.replaceAll(',', ' ')]),
  ];
  return [
    `${environment}/${cluster} in ${region}`,
    ...columnLines(rows),
    ports.length === 0
      ? 'No port is open to clients: --clients opens them.'
      : `open to clients: ${ports.join(', ')}`,
    `other stacks read ${Object.keys(parameters).join(', ')} in SSM below /moult/${environment}/${parameterFolders(cluster).outputs}/`,
  ];
}
