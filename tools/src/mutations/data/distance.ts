import type { DataInvariant } from '../mutation.js';

const expiry = 'packages/aws/src/observe/credentials-expiry.ts';
const expiryTests = 'packages/aws/src/observe/credentials-expiry.test.ts';
const transport = 'packages/member-probe/src/transport/http-transport.ts';
const transportTests = 'packages/member-probe/src/transport/keep-alive.test.ts';
const client = 'packages/postgres-probe/src/client';
const sessionTests = `${client}/idle-connections.test.ts`;

/** Invariants of long runs from far away. */
export const distanceInvariants: readonly DataInvariant[] = [
  {
    id: 'lasting-credentials',
    rules: [
      {
        rule: 'a renewal must extend the expiry',
        file: expiry,
        find: 'expiryOf(next) > expiryOf(current)',
        put: 'expiryOf(next) >= expiryOf(current)',
        test: [expiryTests, 'credentials expire while their renewal'],
      },
    ],
    callSites: [
      {
        rule: 'a run reports the expiry unless the last renewal succeeded',
        file: expiry,
        find: "(await this.#renews) ? 'never' : end",
        put: "'never'",
        test: [expiryTests, 'credentials expire while their renewal'],
      },
    ],
  },
  {
    id: 'kept-connections',
    rules: [
      {
        rule: 'each instance has its own dial',
        file: 'packages/operator/src/account/stable-dials.ts',
        find: '${instance} ${host}',
        put: '${host}',
        test: [
          'packages/operator/src/account/stable-dials.test.ts',
          'a dial is shared only by callers of the same port on the same instance',
        ],
      },
      {
        rule: 'a broken PostgreSQL session is dropped',
        file: `${client}/idle-connections.ts`,
        find: '!connection.isBroken',
        put: 'true',
        test: [sessionTests, 'a session that the server has closed is replaced without a failed read'],
      },
    ],
    callSites: [
      {
        rule: 'HTTP connections are kept only through a stable dial',
        file: transport,
        find: 'dial?.isStable !== true',
        put: 'dial === undefined',
        test: [transportTests, 'no connection is kept through a dial that is not stable'],
      },
      {
        rule: 'an HTTP change has its own connection',
        file: transport,
        find: 'isRead ? agentOf(connection) : undefined',
        put: 'agentOf(connection)',
        test: [transportTests, 'reads share one connection, and every change has its own'],
      },
      {
        rule: 'a timeout closes the other PostgreSQL sessions',
        file: `${client}/session.ts`,
        find: 'idle?.closeAll();',
        put: '',
        test: [sessionTests, 'after a timeout, none of the sessions to that member is used again'],
      },
    ],
  },
];
