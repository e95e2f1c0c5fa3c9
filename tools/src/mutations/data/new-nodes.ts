import type { DataInvariant } from '../mutation.js';

/** Invariants of the checks that a new node must pass, and of their deadlines. */
export const newNodeInvariants: readonly DataInvariant[] = [
  {
    id: 'checked-nodes',
    rules: [
      {
        rule: 'only a denial makes a list unproved',
        file: 'packages/described-service/src/members/needs.ts',
        find: "error.heard !== 'no-rights'",
        put: 'false',
        test: ['packages/described-service/src/needs.test.ts', 'is no result'],
      },
      {
        rule: 'a lost connection is no missing library',
        file: 'packages/postgres-probe/src/client/requirements.ts',
        find: 'inconclusive.test(error.code)',
        put: 'false',
        test: ['packages/postgres-probe/src/client/requirements.test.ts', 'says nothing about the image'],
      },
      {
        rule: 'only a shipped description continues a released run',
        file: 'packages/described-service/src/files.ts',
        find: 'one.path === path',
        put: 'true',
        test: ['packages/described-service/src/shipped.test.ts', 'with no other'],
      },
      {
        rule: 'a hash from before a replacement is dropped',
        file: 'packages/etcd-probe/src/driver/hash-turns.ts',
        find: 'this.#rounds?.who !== who',
        put: 'this.#rounds === undefined',
        test: ['packages/etcd-probe/src/driver/hash-turns.test.ts', 'does not count'],
      },
    ],
    callSites: [
      {
        rule: 'a driver offers its image check',
        file: 'packages/member-probe/src/driver/driver-from.ts',
        find: '...bindImageCheck(context, operations.checkImage),',
        put: '',
        test: ['packages/postgres-probe/src/client/requirements.test.ts', 'found in any database'],
      },
    ],
  },
  {
    id: 'raised-deadlines',
    rules: [
      {
        rule: 'the new deadlines are compared with the log',
        file: 'packages/rolling-upgrade/src/decide/raise-deadlines.ts',
        find: ', ...raised }',
        put: ' }',
        test: ['packages/operator/src/rollout/control-run.test.ts', 'the run stays as it was'],
      },
    ],
    callSites: [
      {
        rule: 'resume refuses them',
        file: 'packages/operator/src/rollout/control-run.ts',
        find: "['upgrade', 'restart'].includes(run.plan.intent)",
        put: 'false',
        test: ['packages/operator/src/rollout/control-run.test.ts', 'the run stays as it was'],
      },
      {
        rule: 'the retention of WAL is reported',
        file: 'packages/postgres-probe/src/driver/observe.ts',
        find: '...retentionOf(leader ?? answersOf(seen)[0], origin),',
        put: '',
        test: ['packages/postgres-probe/src/driver/order-checks.test.ts', 'WAL retention limits'],
      },
    ],
  },
];
