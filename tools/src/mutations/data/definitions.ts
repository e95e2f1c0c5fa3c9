import type { DataInvariant } from '../mutation.js';

const source = (name: string): string => `packages/operator/src/defined/${name}.ts`;
const guards = source('guards.test');
const flow = source('plan-and-apply.test');

/** Invariants that keep unreviewed changes away from a defined cluster. */
export const definitionInvariants: readonly DataInvariant[] = [
  {
    id: 'reviewed-plan',
    rules: [
      {
        rule: 'a plan whose facts have changed is refused',
        file: source('saved-plan'),
        find: 'if (changed.length === 0) return;',
        put: 'return;',
        test: [flow, 'a saved plan is stale after'],
      },
    ],
    callSites: [
      {
        rule: 'the facts are checked again under the lease',
        file: source('provisioned-change'),
        find: 'verify(await basisOf(cluster, leased, wanted, stateNow));',
        put: '',
        test: [guards, 'a state that changes after the plan'],
      },
      {
        rule: 'a command checks the account of its environment',
        file: source('sessions'),
        find: 'requireAccount(cluster, opened.account);',
        put: '',
        test: [guards, 'no command opens an environment in another account'],
      },
    ],
  },
  {
    id: 'rehearsed-upgrade',
    rules: [
      {
        rule: 'a substituted version does not count',
        file: 'packages/operator/src/definition/rehearsal-record.ts',
        find: 'serviceVersion === service.version',
        put: 'true',
        test: [flow, 'does not count a record with'],
      },
    ],
    callSites: [
      {
        rule: 'apply asks for the record',
        file: source('plan-and-apply'),
        find: 'admit(change, status, options.skipRehearsal)',
        put: 'undefined',
        test: [guards, 'an upgrade of running instances needs its rehearsal'],
      },
    ],
  },
];
