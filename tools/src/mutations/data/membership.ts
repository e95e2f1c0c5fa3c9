import type { DataInvariant } from '../mutation.js';

const etcd = 'packages/etcd-probe/src/service/resize';
const consul = 'packages/consul-probe/src/service/resize';
const mongodb = 'packages/mongodb-probe/src/service/resize';
const cassandra = 'packages/cassandra-probe/src/service/resize';
const backup = 'packages/operator/src/backup';

/** Invariants of how each service adds and removes a member. */
export const membershipInvariants: readonly DataInvariant[] = [
  {
    id: 'safe-membership',
    rules: [
      {
        rule: 'etcd adds a learner',
        file: `${etcd}.ts`,
        find: 'isLearner: true',
        put: 'isLearner: false',
        test: [`${etcd}.test.ts`, 'added as a learner'],
      },
      {
        rule: 'MongoDB adds a member without a vote',
        file: `${mongodb}.ts`,
        find: 'votes: 0',
        put: 'votes: 1',
        test: [`${mongodb}.test.ts`, 'without a vote'],
      },
      {
        rule: 'a lagging secondary gets no vote',
        file: `${mongodb}.ts`,
        find: 'isBehind ||',
        put: '',
        test: [`${mongodb}.test.ts`, 'only a secondary'],
      },
      {
        rule: 'only most peers can show that a node is outside the ring',
        file: 'packages/cassandra-probe/src/service/rebuild.ts',
        find: '2 * states.length <= replies.length',
        put: 'false',
        test: [`${cassandra}.test.ts`, 'not while most are'],
      },
      {
        rule: 'a ring of three is repaired before it streams',
        file: 'packages/cassandra-probe/src/service/rebuild.ts',
        find: 'connection.nodes.length <= 3',
        put: 'false',
        test: [`${cassandra}.test.ts`, 'waits for a repair'],
      },
      {
        rule: 'a node that owns ranges is not removed',
        file: `${cassandra}.ts`,
        find: "if (state === 'joined') throw",
        put: 'if (false) throw',
        test: [`${cassandra}.test.ts`, 'never removed'],
      },
    ],
    callSites: [
      {
        rule: 'MongoDB checks a member before its promotion',
        file: `${mongodb}.ts`,
        find: 'await requireCaughtUp(context);',
        put: '',
        test: [`${mongodb}.test.ts`, 'only a secondary'],
      },
      {
        rule: 'a Consul server leaves gossip before Raft',
        file: `${consul}.ts`,
        find: 'throw new Error(`${node.name} has not left gossip yet`)',
        put: 'void 0',
        test: [`${consul}.test.ts`, 'alive in gossip'],
      },
    ],
  },
  {
    id: 'same-placement',
    rules: [
      {
        rule: 'a ring that has grown differently is refused',
        file: `${backup}/initial-size.ts`,
        find: 'own === wanted',
        put: 'true',
        test: [`${backup}/partitioned.test.ts`, 'grown differently'],
      },
      {
        rule: 'a new ring takes the tokens of its backup',
        file: 'packages/cassandra-probe/src/service/secrets.ts',
        find: 'preset > 0',
        put: 'false',
        test: [`${cassandra}.test.ts`, 'created for a restore'],
      },
    ],
    callSites: [
      {
        rule: 'a restore compares the rings first',
        file: `${backup}/restore.ts`,
        find: 'await refuseOtherPlacement(session, { manifest, ...content });',
        put: '',
        test: [`${backup}/partitioned.test.ts`, 'grown differently'],
      },
      {
        rule: 'a recovery knows how the ring has grown',
        file: `${backup}/survivor-recovery.ts`,
        find: 'await addInitialSize(session, await requireStack(session))',
        put: 'await requireStack(session)',
        test: [`${backup}/partitioned.test.ts`, 'of the grown ring'],
      },
    ],
  },
];
