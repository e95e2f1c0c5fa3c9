import type { DataInvariant } from '../mutation.js';

const source = (name: string): string => `packages/operator/src/defined/${name}.ts`;
const flow = source('plan-and-apply.test');

/** Invariants that prevent unreviewed changes to a cluster that is defined in `moult.config.ts`. */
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
        rule: 'apply compares a saved plan with the facts',
        file: source('plan-and-apply'),
        find: 'refuseStalePlan(planned, { ...basis, ...own }, next);',
        put: '',
        test: [flow, 'a saved plan is stale after'],
      },
      {
        rule: 'the facts are compared again after the question',
        file: source('plan-and-apply'),
        find: 'refuseStalePlan(basis, now, next)',
        put: 'undefined',
        test: [flow, 'a cluster that changes during the confirmation prompt'],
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
      {
        rule: 'an image check counts for one adopted cluster',
        file: 'packages/operator/src/definition/rehearsal-record.ts',
        find: 'digestOf([adopted])',
        put: 'digestOf([])',
        test: [flow, 'an image check counts only for the adopted cluster'],
      },
    ],
    callSites: [
      {
        rule: 'apply asks for the record',
        file: source('plan-and-apply'),
        find: 'admit(change, status, options.skipRehearsal)',
        put: 'undefined',
        test: [flow, 'refuses an upgrade without a record'],
      },
    ],
  },
];
