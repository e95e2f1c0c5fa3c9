import type { DataInvariant } from '../mutation.js';

const operator = 'packages/operator/src';
const runs = `${operator}/commands/verify-writes.test.ts`;
const gate = `${operator}/commands/apply/verified-upgrade.test.ts`;

/** Invariants of `--verify-writes`. */
export const verifiedWriteInvariants: readonly DataInvariant[] = [
  {
    id: 'verified-writes',
    rules: [
      {
        rule: 'a resumed run does not pass',
        file: `${operator}/rollout/run-rollout.ts`,
        find: 'isResumed = rollout.before === null',
        put: 'isResumed = false',
        test: [runs, 'has no verdict and no record'],
      },
      {
        rule: 'only a pass is recorded',
        file: `${operator}/adopted/verify-writes.ts`,
        find: "verdict.kind !== 'passed' || ",
        put: '',
        test: [runs, 'a lost write fails the command'],
      },
      {
        rule: 'a restart is not recorded',
        file: `${operator}/definition/verified-upgrade.ts`,
        find: "plan.intent !== 'upgrade' || plan.strategy === 'restart'",
        put: 'false',
        test: [runs, 'writes no record'],
      },
      {
        rule: 'an overtaken command deletes no key',
        file: `${operator}/rollout/verify-writes/write-verification.ts`,
        find: "end?.kind === 'overtaken' || ",
        put: '',
        test: [runs, 'another has overtaken'],
      },
    ],
    callSites: [
      {
        rule: 'the verdict decides the exit code',
        file: `${operator}/rollout/run-rollout.ts`,
        find: 'verification.requirePass();',
        put: '',
        test: [runs, 'a lost write fails the command'],
      },
      {
        rule: 'the permissions are tested first',
        file: `${operator}/adopted/with-managed.ts`,
        find: 'options.verifyWrites === true',
        put: 'false',
        test: [runs, 'before its plan'],
      },
      {
        rule: 'a record must cover the change',
        file: `${operator}/commands/apply/rehearsal-gate.ts`,
        find: 'listUpgradeObjections(record, change, running)',
        put: '[] as string[]',
        test: [gate, 'does not count'],
      },
    ],
  },
];
