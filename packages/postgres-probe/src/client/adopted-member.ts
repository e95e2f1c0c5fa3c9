import { type CallOptions, httpTransport } from '@moult/member-probe';
import { type Dial, memberDeadlineMs } from '@moult/member-probe/internal';
import type { ClusterConnection } from '@moult/service';
import { postgresClient, type PostgresClient } from './client.js';
import { checkWriteAccess, type PatroniAccess, readPatroniMembers, readPatroniStatus } from './patroni.js';
import type { DatabaseAccess } from './session.js';
import { preferTls } from './tunnel-tls.js';

/** Patroni's own environment variables, by their names in `connection.secrets()`. */
export const memberVariables = {
  superuser: 'PATRONI_SUPERUSER_USERNAME',
  apiUser: 'PATRONI_RESTAPI_USERNAME',
  apiPassword: 'PATRONI_RESTAPI_PASSWORD',
} as const;

/** The REST API of an adopted node's Patroni. */
export async function resolveAdoptedPatroni(
  connection: ClusterConnection,
  node: string,
): Promise<PatroniAccess> {
  if (connection.adopted === undefined) throw new Error('the cluster is not adopted');
  const { address, ...options } = await connection.adopted.endpoint(node);
  const secrets = await connection.secrets();
  const [name, password = ''] = [secrets.get('apiUser'), secrets.get('apiPassword')];
  return {
    transport: httpTransport(address, { ...options, label: node }),
    deadlineMs: memberDeadlineMs(connection),
    ...(name === undefined ? {} : { login: { name, password } }),
  };
}

/** An adopted node's PostgreSQL, on the node's loopback interface, at the port that Patroni publishes. */
export async function resolveAdoptedDatabase(
  connection: ClusterConnection,
  node: string,
): Promise<DatabaseAccess> {
  const password = connection.adopted?.login?.secret;
  return {
    host: node,
    // This port is a placeholder. The `dial` function opens the connection and chooses the real one.
    port: 0,
    user: (await connection.secrets()).get('superuser') ?? 'postgres',
    ...(password === undefined ? {} : { password }),
    database: 'postgres',
    dial: dialOf(connection, node),
  };
}

/** A client of an adopted node. */
export async function connectToAdoptedMember(
  connection: ClusterConnection,
  node: string,
): Promise<PostgresClient> {
  const patroni = await resolveAdoptedPatroni(connection, node);
  const { writable } = knownOf(connection);
  const database = await resolveAdoptedDatabase(connection, node);
  const client = postgresClient({ patroni, deadlineMs: patroni.deadlineMs, database });
  return {
    ...client,
    // Check write access to Patroni with the status query. Reads need no authentication, so a wrong password would otherwise show only at
    // the switchover, after two nodes were replaced.
    patroni: async (more = {}) => {
      if (!writable.has(node)) await checkWriteAccess(patroni, more);
      writable.add(node);
      return client.patroni(more);
    },
  };
}

/** The route to a node's PostgreSQL. It is stable, because an adopted node keeps its instance. */
function dialOf(connection: ClusterConnection, node: string): Dial {
  const { dials } = knownOf(connection);
  let port: number | undefined;
  const connect: Dial = async (signal) => {
    port ??= await readPublishedPort(await resolveAdoptedPatroni(connection, node), { signal });
    return preferTls(await (await connection.forward(node, port))(), signal);
  };
  const dial = dials.get(node) ?? Object.assign(connect, { isStable: true } as const);
  dials.set(node, dial);
  return dial;
}

async function readPublishedPort(patroni: PatroniAccess, options: CallOptions): Promise<number> {
  const [{ name }, members] = await Promise.all([
    readPatroniStatus(patroni, options),
    readPatroniMembers(patroni, options),
  ]);
  const address = members.find((one) => one.name === name)?.address;
  if (address === undefined) throw new Error(`Patroni does not list ${name} as a member`);
  return Number(address.slice(address.lastIndexOf(':') + 1));
}

/** Facts that are queried once per connection: each node's route, and the nodes whose Patroni accepts changes. */
interface Known {
  readonly dials: Map<string, Dial>;
  readonly writable: Set<string>;
}

const known = new WeakMap<ClusterConnection, Known>();

function knownOf(connection: ClusterConnection): Known {
  const found = known.get(connection) ?? { dials: new Map<string, Dial>(), writable: new Set<string>() };
  known.set(connection, found);
  return found;
}
