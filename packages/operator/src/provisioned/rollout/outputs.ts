import type { ClusterSecrets } from '@moult/aws/internal';
import type { ClusterDescription } from '@moult/cluster-stack/internal';
import { certificatesIn } from '@moult/member-probe/internal';
import type { ClientSupport, ServiceDefinition } from '@moult/service';

/** A cluster's outputs for applications and other stacks. Contains no secret. */
export interface Outputs {
  readonly environment: string;
  readonly cluster: string;
  readonly release: string;
  readonly region: string;
  readonly vpcId: string;
  /** Service addresses by node: they stay through every upgrade. */
  readonly addresses: Readonly<Record<string, string>>;
  /** URLs of the service's HTTPS API, or else `HOST:PORT`; empty where it is not open to clients. */
  readonly endpoints: readonly string[];
  /** For a database that is open to clients: all members in its drivers' format, without credentials. */
  readonly connectionString?: string;
  /** The CA certificates (PEM) with which clients verify the members. Null if there are none. */
  readonly authority: string | null;
  /** The allowed clients. Null if there are none. */
  readonly clients: ClusterDescription['clients'] | null;
  /** Records in a hosted zone; null where there are none. */
  readonly names: ClusterDescription['names'] | null;
}

/** Builds the outputs from a description. `authority` is the CA as stored in the service's secrets. Pure. */
export function outputsOf(
  description: ClusterDescription,
  { client }: Pick<ServiceDefinition, 'client'>,
  authority: string | null,
): Outputs {
  const { environment, cluster, release, region, vpcId, nodes, clients, names } = description;
  return {
    environment,
    cluster,
    release,
    region,
    vpcId,
    addresses: Object.fromEntries(nodes.map(({ name, serviceAddress }) => [name, serviceAddress])),
    ...listEndpoints(description, client?.served),
    authority: authority === null ? null : extractCertificates(authority),
    clients: clients ?? null,
    names: names ?? null,
  };
}

function listEndpoints(
  description: ClusterDescription,
  served: ClientSupport['served'],
): Pick<Outputs, 'connectionString' | 'endpoints'> {
  if (served === undefined || !isPortOpen(description, served.port)) return { endpoints: [] };
  const endpoints = description.nodes.map(({ serviceAddress }) => `${serviceAddress}:${String(served.port)}`);
  return served.buildConnectionString === undefined
    ? { endpoints: endpoints.map((one) => `https://${one}`) }
    : { endpoints, connectionString: served.buildConnectionString(endpoints, description.cluster) };
}

/** Whether applications may connect to a port of the members. Pure. */
export function isPortOpen(
  { clients }: Pick<ClusterDescription, 'clients'>,
  port: number | undefined,
): port is number {
  return clients?.ports.some((open) => open.port === port) === true;
}

/** Strips private keys, because any principal that can read the account's parameters can read the outputs. */
function extractCertificates(pem: string): string | null {
  const found = certificatesIn(pem);
  return found.length === 0 ? null : found.join('').trimEnd();
}

/** The outputs as SSM parameters. Lists are comma-separated. Pure. */
export function parametersOf({
  vpcId,
  addresses,
  endpoints,
  connectionString = '',
  authority,
  clients,
  names,
}: Outputs): Readonly<Record<string, string>> {
  const all = {
    'vpc-id': vpcId,
    addresses: Object.values(addresses).join(','),
    endpoints: endpoints.join(','),
    'connection-string': connectionString,
    authority: authority ?? '',
    'clients-security-group': clients?.securityGroupId ?? '',
    name: names?.cluster ?? '',
    'node-names': Object.values(names?.nodes ?? {}).join(','),
  };
  // Empty values are omitted, because SSM rejects them.
  return Object.fromEntries(Object.entries(all).filter(([, value]) => value !== ''));
}

/** Reads the outputs from the description and the service's secrets. */
export async function readOutputs(
  secrets: ClusterSecrets,
  description: ClusterDescription,
  service: ServiceDefinition,
): Promise<Outputs> {
  const name = service.client?.served?.authority;

  // The CA certificate is optional, because a cluster of the previous release may not have one yet.
  const isThere = name !== undefined && (await secrets.list()).includes(name);
  const authority = isThere ? ((await secrets.read([name])).get(name) ?? null) : null;
  return outputsOf(description, service, authority);
}
