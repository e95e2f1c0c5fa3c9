import { reasonOf, resolveTlsRoute } from '@moult/member-probe/internal';
import type { Answer, KvTarget, Workload, WorkloadConnection } from '@moult/service';
import { z } from 'zod';
import { memberOf, createNodeNamer, port } from '../client/connect.js';
import { readIdentity, readSettings, versionOf } from '../client/facts.js';
import { anyRow, CqlMember, levels, literal } from '../client/member.js';
import { codes, hasCode } from '../client/refusal.js';
import { readRing } from '../client/ring.js';
import { replication, runAll } from '../client/schema.js';
import { memberId } from '../driver/health.js';
import { replicasByRange } from '../driver/placement.js';
import { minBakeMs } from '../driver/rules.js';
import { heavyLoad } from './heavy-load.js';
import { newPassword } from './secrets.js';

const keyspace = 'rehearsal';
const table = `${keyspace}.keys`;
const row = z.object({ key: z.string(), value: z.string() });

/** Classifies a request's result. Only `Unavailable` counts as `failed`, because the rehearsal measures availability by it. */
function answerOf<Result>(work: Promise<Result>): Promise<Answer<Result>> {
  return work.then(
    (result) => ({ kind: 'ok', result }),
    (error: unknown) => ({
      kind: hasCode(error, codes.unavailable) ? 'failed' : 'unknown',
      because: reasonOf(error),
    }),
  );
}

function target(node: string, connection: WorkloadConnection): KvTarget {
  const { application } = connection;
  if (application === undefined) throw new Error('clients of Cassandra must connect as an application');
  const { username = '', password = '' } = application.credentials;
  const member = new CqlMember({
    node,
    route: () => resolveTlsRoute(connection, { node, port }, () => application.dial(node, port)),
    login: () => Promise.resolve({ username, password }),
  });
  return {
    member: node,
    put: (key, value, signal) => {
      const cql = `INSERT INTO ${table} (key, value) VALUES (?, ?)`;
      const statement = { name: 'write', cql, values: [key, value], level: levels.quorum, row: anyRow };
      return answerOf(member.run(statement, { signal }).then(() => null));
    },
    get: (key, whose, signal) => {
      const cql = `SELECT key, value FROM ${table} WHERE key = ?`;
      const level = whose === 'own' ? levels.one : levels.quorum;
      const read = member.run({ name: 'read', cql, values: [key], level, row }, { signal });
      return answerOf(
        read.then(([found]) => ({ value: found?.value ?? null, version: found === undefined ? 0 : 1 })),
      );
    },
    cas: () => Promise.reject(new Error('a rehearsal of a leaderless service writes each key only once')),
  };
}

/** Scans the ranges that the node replicates. Without the dynamic snitch, a replica answers a read at ONE from its own copy. */
async function scanRanges(
  node: string,
  connection: WorkloadConnection,
): Promise<ReadonlyMap<string, string>> {
  const [member, nameOf] = [memberOf(connection, node, 'admin'), await createNodeNamer(connection)];
  if ((await readSettings(member)).get('dynamic_snitch') !== 'false')
    throw new Error('with dynamic_snitch, another replica may answer in its place');
  const { entries, keyspaces } = await readRing(member, await readIdentity(member, nameOf), nameOf);
  const copy = new Map<string, string>();
  const replicas = replicasByRange(entries, keyspaces.get(keyspace) ?? {});
  for (const [at, { token }] of entries.entries()) {
    if (replicas[at]?.flat().includes(node) !== true) continue;
    const bounds = [`token(key) > ${String(entries.at(at - 1)?.token)}`, `token(key) <= ${String(token)}`];
    // The first range wraps around the end of the ring.
    for (const where of at === 0 ? bounds : [bounds.join(' AND ')]) {
      const cql = `SELECT key, value FROM ${table} WHERE ${where}`;
      for (const { key, value } of await member.run({ name: 'scan', cql, row })) copy.set(key, value);
    }
  }
  return copy;
}

/** The rehearsal workload: writes and reads at QUORUM by an application's role, through every member. */
export const workload: Workload = {
  // The longest downtime that a rehearsal accepts. A request to a replica that is just stopping may wait for Cassandra's 2 s write timeout.
  maxOutageMs: 3_000,
  bakes: { bakeMs: minBakeMs, canaryBakeMs: minBakeMs },
  replicas: {
    factor: 3,
    copyOf: scanRanges,
  },
  prepare: async (connection) => {
    const login = { username: keyspace, password: newPassword() };
    await runAll(memberOf(connection, connection.nodes[0] ?? '', 'admin'), [
      `CREATE KEYSPACE ${keyspace} WITH replication = ${replication}`,
      // Disable read repair, because it would hide from the rehearsal that a replica has missed a write.
      `CREATE TABLE ${table} (key text PRIMARY KEY, value text) WITH read_repair = 'NONE'`,
      `CREATE ROLE ${login.username} WITH LOGIN = true AND PASSWORD = ${literal(login.password)}`,
      `GRANT SELECT ON ${table} TO ${login.username}`,
      `GRANT MODIFY ON ${table} TO ${login.username}`,
    ]);
    return login;
  },
  heavyLoad,
  target,
  quorumProbe: (node, connection) => {
    // The member's version, including its storage compatibility mode. It changes only with a restart, so it is cached and read again after
    // a failed request.
    let version: string | undefined;
    const sample = async (signal: AbortSignal): Promise<string> => {
      const member = memberOf(connection, node);
      const { release } = await readIdentity(member, await createNodeNamer(connection), { signal });
      return (version ??= versionOf(release, await readSettings(member, { signal })));
    };
    return {
      node,
      look: async (signal) => {
        const answer = await answerOf(sample(signal));
        if (answer.kind === 'ok')
          return {
            kind: 'ok',
            result: { role: 'replica', version: answer.result, configuration: null, spoken: null },
          };
        version = undefined;
        return answer;
      },
    };
  },
  identify: async (node, connection, limits) => {
    const member = memberOf(connection, node);
    const identity = await readIdentity(member, await createNodeNamer(connection), limits);
    return {
      nodeId: memberId(identity),
      version: versionOf(identity.release, await readSettings(member, limits)),
    };
  },
};
