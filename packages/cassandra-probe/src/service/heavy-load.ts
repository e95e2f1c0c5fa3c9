import { buildSmallWrite, type HeavyLoad, type LoadWriter, smallWrites } from '@moult/service';
import { memberOf } from '../client/connect.js';
import { anyRow, type CqlMember, levels } from '../client/member.js';
import { replication, runAll } from '../client/schema.js';

const keyspace = 'rehearsal_load';
const table = `${keyspace}.keys`;

function createWriter(member: CqlMember): LoadWriter {
  const cql = `INSERT INTO ${table} (key, value) VALUES (?, ?)`;
  return (batch, signal) => {
    const { key, value } = buildSmallWrite(batch);
    const statement = { name: 'write', cql, values: [key, value], level: levels.quorum, row: anyRow };
    return member.run(statement, { signal });
  };
}

/** Small writes at QUORUM, through every member. */
export const heavyLoad: HeavyLoad = {
  ...smallWrites,
  open: async (connection) => {
    await runAll(memberOf(connection, connection.nodes[0] ?? '', 'admin'), [
      `CREATE KEYSPACE IF NOT EXISTS ${keyspace} WITH replication = ${replication}`,
      `CREATE TABLE IF NOT EXISTS ${table} (key text PRIMARY KEY, value text)`,
    ]);
    return connection.nodes.map((node) => createWriter(memberOf(connection, node, 'admin')));
  },
};
