import type { DataInvariant } from '../mutation.js';

const file = 'packages/described-service/descriptions/opensearch.moult.yaml';
const tests = 'packages/described-service/src/opensearch.test.ts';

/** Invariants of OpenSearch's description. */
export const openSearchInvariants: readonly DataInvariant[] = [
  {
    id: 'shard-copies',
    rules: [
      {
        rule: 'another node has a copy of each shard',
        file,
        find: 't.all(i, t[i].shards.all(s,\n        cel.bind(copies',
        put: 't.exists(i, t[i].shards.all(s,\n        cel.bind(copies',
        test: [tests, 'among 3,000 indexes'],
      },
      {
        rule: 'the only copy of a shard is downtime',
        file,
        find: 'c.primary && c.?node',
        put: 'false && c.?node',
        test: [tests, 'an index without replicas'],
      },
      {
        rule: 'the stop of the only voter is downtime',
        file,
        find: "['_cluster']",
        put: '[]',
        test: [tests, 'the only voter is downtime'],
      },
      {
        rule: 'one of three voters needs the majority',
        file,
        find: 'size(voters) < 3 && voters.exists(id, id in self.nodes) ||',
        put: 'size(voters) < 4 && voters.exists(id, id in self.nodes) ||',
        test: [tests, 'one of three voters'],
      },
      {
        rule: 'an unassignable replica needs two started copies',
        file,
        find: '>= 2 &&\n        why',
        put: '>= 1 &&\n        why',
        test: [tests, 'an unassignable replica'],
      },
      {
        rule: 'a missing replica blocks the stop',
        file,
        find: '.version != version',
        put: ".version != ''",
        test: [tests, 'safeToStop of a node'],
      },
      {
        rule: 'only voters that are up count',
        file,
        find: 'id in peers.nodes && ',
        put: '',
        test: [tests, 'one of three voters'],
      },
      {
        rule: 'only versions excuse yellow',
        file,
        find: 'n.all(d, d ==',
        put: 'n.exists(d, d ==',
        test: [tests, 'only versions excuse'],
      },
    ],
    callSites: [
      {
        rule: 'the blockers reach the engine',
        file: 'packages/described-service/src/observe.ts',
        find: 'stopBlockers: safeToStop',
        put: 'stopBlockers: []',
        test: [tests, 'safeToStop of a node'],
      },
    ],
  },
];
