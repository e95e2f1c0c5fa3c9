import type { ObservedMember, ObservedService } from '@moult/rolling-upgrade/internal';
import type { AdoptionSupport } from '@moult/service';
import { memberOf, createNodeNamer, port } from '../client/connect.js';
import { readIdentity } from '../client/facts.js';
import { anyRow } from '../client/member.js';
import { CqlRefused } from '../client/refusal.js';
import { observe } from '../driver/observe.js';
import { Sentinels } from '../driver/sentinels.js';

const anyQuery = { name: 'system.local', cql: 'SELECT key FROM system.local', row: anyRow };

/** The reasons why no member may be stopped now. Pure. */
export function clusterProblems({ members, groups = [], waitsFor = [] }: ObservedService): readonly string[] {
  const nodes = members.map(({ node }) => node);
  const tooSmall = groups
    .filter((group) => group.members.length <= group.needs)
    .map(
      ({ name }) =>
        `${name} loses its quorum if one node is down: raise its replication factor to 3, and repair it`,
    );
  return [...new Set([...members.flatMap((one) => memberProblems(one, nodes)), ...waitsFor, ...tooSmall])];
}

function memberProblems({ node, answer }: ObservedMember, nodes: readonly string[]): readonly string[] {
  if (answer.kind === 'silent') return [`${node}: ${answer.because}`];
  const { healthy, voters, sees = [] } = answer;
  return [
    ...(healthy ? [] : [`${node} is not in normal service`]),
    ...voters
      .filter((one) => !nodes.includes(one))
      .map((one) => `the member ${one} runs on none of these instances`),
    ...nodes.filter((one) => !sees.includes(one)).map((one) => `${node} does not report ${one} as up`),
  ];
}

/** Adopts all members of a ring. */
export const adoption: AdoptionSupport = {
  // Moult recognises Cassandra as the Java process that has a system SSTable open. It takes the parent of the first `data_file_directories`
  // entry as the data directory, so that the commit log and the hints are included.
  server: { process: 'java', openFile: '*/system/local-*/*-Data.db' },
  ports: { usual: [port, 9142], others: [7000, 7001, 7199] },
  tls: { ca: 'SSL_CERTFILE', cert: 'CASSANDRA_TLS_CERT_FILE', key: 'CASSANDRA_TLS_KEY_FILE' },
  login: {
    user: 'CASSANDRA_USERNAME',
    value: 'CASSANDRA_PASSWORD',
    file: 'MOULT_CASSANDRA_PASSWORD_FILE',
    parameter: 'MOULT_CASSANDRA_PASSWORD_PARAMETER',
    term: 'login (PasswordAuthenticator)',
    advice:
      'Set CASSANDRA_USERNAME and CASSANDRA_PASSWORD to a superuser, or to a role with the permissions in the Cassandra page of the manual.',
  },
  leaveCommand: ['nodetool', 'decommission'],
  userDataHazards: [
    { pattern: /\breplace_address\b/, says: 'makes the node replace a member' },
    {
      pattern: /\bnodetool\b.*\b(decommission|removenode|assassinate)\b/,
      says: 'removes a member from the ring',
    },
  ],
  ping: (connection, node, limits) =>
    memberOf(connection, node)
      .run(anyQuery, limits)
      .catch((error: unknown) => {
        // An authentication error also proves that the member is reachable.
        if (!(error instanceof CqlRefused)) throw error;
      }),
  memberName: async (connection, node) =>
    (await readIdentity(memberOf(connection, node), await createNodeNamer(connection))).node,
  read: (connection, node) => memberOf(connection, node).run(anyQuery),
  health: async (connection) => {
    const { seen } = await observe(connection, new Sentinels(), connection.nodes);
    return {
      members: seen.members.map(({ node: name, answer }) =>
        answer.kind === 'silent'
          ? { name, version: '-', role: 'silent' }
          : { name, version: answer.version, role: 'replica' },
      ),
      problems: clusterProblems(seen),
    };
  },
  clientVariables: ([url = '']) => ({ CQLSH_HOST: new URL(url).hostname, CQLSH_PORT: new URL(url).port }),
};
