import type { DataInvariant } from '../mutation.js';

const consul = 'packages/consul-probe/src/service';
const consulTests = `${consul}/replacement.test.ts`;
const described = 'packages/described-service/src';
const describedTests = `${described}/replacement.test.ts`;

/** Invariants of how a service removes an adopted member that a new instance replaces. */
export const peerRemovalInvariants: readonly DataInvariant[] = [
  {
    id: 'peer-removal',
    rules: [
      {
        rule: 'a Consul peer is matched by its whole address',
        file: `${consul}/remove-server.ts`,
        find: 'peer.address.startsWith(`${address}:`)',
        put: 'peer.address.startsWith(address)',
        test: [consulTests, 'advertises another address'],
      },
      {
        rule: 'a Consul server is stopped before it exits',
        file: `${consul}/replacement.ts`,
        find: 'limits), hasLeft])',
        put: 'limits)])',
        test: [consulTests, 'stopped before it exits'],
      },
      {
        rule: 'a leader with a cluster of its own is not asked',
        file: `${described}/replacement.ts`,
        find: '!state.voters.some((voter) => connection.nodes.includes(voter))',
        put: 'false',
        test: [describedTests, 'a cluster of its own'],
      },
      {
        rule: 'an unresolved host name may be the peer',
        file: `${described}/replacement.ts`,
        find: 'listed.length === 0 && unknown !== undefined',
        put: 'false',
        test: [describedTests, 'a host name that does not resolve'],
      },
    ],
    callSites: [
      {
        rule: 'a removed Consul server is erased from gossip',
        file: `${consul}/replacement.ts`,
        find: 'await pruneServers(all, address, limits)',
        put: 'true',
        test: [consulTests, 'erased from gossip once it is declared dead'],
      },
      {
        rule: 'Consul stops no server without a leader',
        file: `${consul}/replacement.ts`,
        find: 'await chooseReachable(all, limits)',
        put: 'all',
        test: [consulTests, 'while the others have no leader'],
      },
      {
        rule: 'only a leader gets a step-down',
        file: `${described}/replacement.ts`,
        find: 'if (await leads(context, member, limits))',
        put: '',
        test: [describedTests, 'goes only to a member that leads'],
      },
      {
        rule: 'a description with calls around a stop cannot remove peers',
        file: `${described}/format/references.ts`,
        find: '...peerRemovalProblems(description),',
        put: '',
        test: [describedTests, 'is refused with'],
      },
    ],
  },
];
