import { randomBytes } from 'node:crypto';
import { workload as etcd } from '@moult/etcd-probe/internal/workload';
import type { ClientCredentials, ClusterConnection, Workload, WorkloadConnection } from '@moult/service';
import { databasePort, connectToPostgres } from '../client/member.js';
import { heavyLoad } from './heavy-load.js';
import { openOperatorPools, readAuthorityFile } from './operator-pools.js';
import { openPool, PostgresPools } from './pools.js';
import { postgresQuorumProbe, postgresTarget, table } from './traffic.js';

const user = 'rehearsal';

/** Deadline of one statement that prepares the cluster (ms). */
const prepareMs = 10_000;

/** Memoizes by connection, so that the clients of all nodes share their pools. */
function perConnection<Value>(
  create: (connection: WorkloadConnection) => Value,
): (connection: WorkloadConnection) => Value {
  const values = new WeakMap<WorkloadConnection, Value>();
  return (connection) => {
    const value = values.get(connection) ?? create(connection);
    values.set(connection, value);
    return value;
  };
}

const asApplication = perConnection((connection) => {
  const { application } = connection;
  if (application === undefined) throw new Error('clients of PostgreSQL must connect as an application');
  const { password = '' } = application.credentials;
  return new PostgresPools(connection.nodes, async (node) =>
    openPool(() => application.dial(node, databasePort), {
      node,
      ca: await readAuthorityFile(connection),
      user,
      password,
    }),
  );
});

const asOperator = perConnection((connection) => ({
  addresses: new Map<string, string>(),
  pools: openOperatorPools(connection),
}));

/** Creates the table, and a user that may read and write only that table. */
async function prepare(connection: ClusterConnection): Promise<ClientCredentials> {
  const { pools } = asOperator(connection);
  const password = randomBytes(24).toString('hex');
  const [schema = ''] = table.split('.');
  for (const statement of [
    `create role ${user} login password '${password}'`,
    `create schema ${schema}`,
    `create table ${table} (key text primary key, value text not null)`,
    `grant usage on schema ${schema} to ${user}`,
    `grant select, insert, update on ${table} to ${user}`,
  ]) {
    const answer = await pools.atLeader([statement], AbortSignal.timeout(prepareMs));
    if (answer.kind !== 'ok') throw new Error(`cannot create the clients' user and table: ${answer.because}`);
  }
  return { password };
}

/** The rehearsal workload of PostgreSQL. */
export const workload: Workload = {
  // The longest downtime that a rehearsal accepts. After a switchover, commits wait until a synchronous standby follows the new primary.
  maxOutageMs: 6_000,
  // The bake time, for which a replaced node must stay healthy. It is twice the time that a standby takes to report a lost primary.
  bakes: { bakeMs: 10_000, canaryBakeMs: 10_000 },
  // The time allowed for a failover. It starts only when the dead primary's leader lock expires, after a new cluster's `ttl` of 30 s.
  takeoverMs: 50_000,
  prepare,
  heavyLoad,
  target: (node, connection) => postgresTarget(node, asApplication(connection)),
  quorumProbe: (node, connection) =>
    postgresQuorumProbe(etcd.quorumProbe(node, connection), asOperator(connection)),
  identify: async (node, connection, limits) => {
    const database = await connectToPostgres(connection, node);
    const [{ nodeId }, { version }] = await Promise.all([
      etcd.identify(node, connection, limits),
      database.status(limits),
    ]);
    return { nodeId, version };
  },
};
