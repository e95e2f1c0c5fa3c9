import type { DataInvariant } from '../mutation.js';

const source = (name: string): string => `packages/operator/src/commands/apply/${name}.ts`;
const planned = 'packages/operator/src/provisioned/stack/planned-changes';
const program = 'packages/cli/src/program/open-cluster';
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
      ...[
        'digest === (await digestPlanFile(folder)) &&',
        'kept.inputs === (await digestInputs(workspace, folder, state)) &&',
        'kept.resources === (await digestResources(clients, spec, state)) &&',
      ].map((find) => ({
        rule: `Terraform's plan is reused only if ${find.slice(0, find.indexOf(' '))} is unchanged`,
        file: `${planned}.ts`,
        find,
        put: '',
        test: [`${planned}.test.ts`, 'the plan that was shown can be applied'] as const,
      })),
      {
        rule: 'a moved SSH rule excuses no other change',
        file: 'packages/operator/src/commands/apply/saved-plan.ts',
        find: '&& ssh?.rest === now.ssh?.rest',
        put: '',
        test: ['packages/operator/src/commands/apply/saved-plan.test.ts', 'a plan is compared with'],
      },
    ],
    callSites: [
      {
        rule: 'apply compares a saved plan with the facts',
        file: source('plan-and-apply'),
        find: 'refuseStalePlan(planned, { ...ignoreMovedSsh(planned, basis), ...own }, next);',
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
        find: 'admit(change, evidence, options.skipRehearsal)',
        put: 'undefined',
        test: [flow, 'refuses an upgrade without a record'],
      },
    ],
  },
  {
    id: 'own-cluster',
    rules: [
      {
        rule: 'a cluster with its own credentials inherits none',
        file: `${program}.ts`,
        find: '...Object.fromEntries(cleared), ',
        put: '',
        test: [`${program}.test.ts`, 'inherits neither'],
      },
      {
        rule: 'two commands of a process have different lease holder names',
        file: 'packages/operator/src/account/stale-lease.ts',
        find: 'Math.max(Date.now(), lastStartMs + 1)',
        put: 'Date.now()',
        test: ['packages/operator/src/account/stale-lease.test.ts', 'in the same millisecond'],
      },
    ],
    callSites: [
      {
        rule: 'a cluster is opened with the merged variables',
        file: `${program}.ts`,
        find: 'mergeVariables(options.variables)',
        put: '{ ...process.env, ...options.variables }',
        test: [`${program}.test.ts`, 'inherits neither'],
      },
      {
        rule: 'a command for provisioned clusters refuses an adopted one',
        file: 'packages/operator/src/commands/execute.ts',
        find: 'throw createAdoptedRefusal(command, located);',
        put: 'return Promise.resolve(undefined as never);',
        test: [`${program}.test.ts`, 'an adopted cluster is never destroyed'],
      },
    ],
  },
];
