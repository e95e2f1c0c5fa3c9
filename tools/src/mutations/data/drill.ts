import type { DataInvariant } from '../mutation.js';

const source = (name: string): string => `packages/rehearsal/src/drill/${name}.ts`;
const story = source('story.test');

/** Invariants of the recovery drill. */
export const drillInvariants: readonly DataInvariant[] = [
  {
    id: 'recovery-drill',
    rules: [
      {
        rule: 'a missing write fails',
        file: source('checks'),
        find: 'listHolders(key).length < factor',
        put: 'false',
        test: [story, 'one replica lacks after a repair'],
      },
      {
        rule: 'a revived key fails',
        file: source('checks'),
        find: 'listHolders(key).length > 0',
        put: 'false',
        test: [story, 'a deleted key that returns'],
      },
      {
        rule: 'a cut-off application fails',
        file: source('checks'),
        find: "length < count ? 'no' : 'yes'",
        put: "'yes'",
        test: [story, 'that a restore cuts off'],
      },
      {
        rule: 'a revoked login must fail',
        file: source('checks'),
        find: "if (answer.kind === 'ok') return isRevoked ?",
        put: "if (answer.kind === 'ok') return false ?",
        test: [story, 'a revoked login that a restore revives'],
      },
      {
        rule: "an application lacks the operator's secrets",
        file: source('key-value-clients'),
        find: 'secrets: refuse',
        put: 'secrets: () => Promise.resolve(new Map())',
        test: [source('key-value-clients.test'), "that needs the operator's"],
      },
      {
        rule: 'a loss excuses no earlier write',
        file: source('expected-data'),
        find: 'acknowledgedAt >= from &&',
        put: '',
        test: [story, 'a write from before the backup'],
      },
      {
        rule: 'only an announced loss is excused',
        file: source('stage'),
        find: 'end.announced.some((line) => line.includes(at))',
        put: 'true',
        test: [story, 'loses without announcing it'],
      },
      {
        rule: 'the application is restarted only on advice',
        file: source('stage'),
        find: 'if (hasNewAuthority ||',
        put: 'if (true ||',
        test: [story, 'that a restore cuts off'],
      },
      {
        rule: 'no delete hides a lost write',
        file: source('application'),
        find: 'at < this.deletableBefore',
        put: 'true',
        test: [source('application.test'), 'only keys that a check has seen'],
      },
      {
        rule: 'an issued login must be listed',
        file: source('stage'),
        find: "this.logins.check('all')",
        put: "this.logins.check('listed')",
        test: [story, 'drops without a word'],
      },
      {
        rule: 'one failure is no refusal',
        file: source('logins'),
        find: 'const refusals = 3;',
        put: 'const refusals = 1;',
        test: [story, 'every other attempt times out'],
      },
      {
        rule: 'a loss excuses no write of the restored cluster',
        file: source('stage'),
        find: 'to: began',
        put: 'to: clock.now()',
        test: [story, 'while the restore is still running'],
      },
    ],
    callSites: [
      {
        rule: "the backup's time is checked",
        file: source('story'),
        find: 'stage.record(judgeBackupTime(stage.backup?.at, began));',
        put: '',
        test: [story, 'dated before its command'],
      },
      {
        rule: 'a successful repair is not repeated',
        file: source('stage'),
        find: 'this.#refuseRepeatedRepair(next);',
        put: '',
        test: [story, 'reports success and is advised again'],
      },
      {
        rule: 'the data is checked',
        file: source('stage'),
        find: 'this.record(await this.#settle(() => this.#checkData(readAt)));',
        put: '',
        test: [story, 'one replica lacks after a repair'],
      },
      {
        rule: 'the logins are checked before new ones are issued',
        file: source('stage'),
        find: 'if (exitCode === 0 && named.size > 0)',
        put: 'if (false)',
        test: [story, 'a listed login that cannot write'],
      },
      {
        rule: 'a command must succeed',
        file: source('stage'),
        find: 'this.requireSuccess(command, (step) => step.command === command);',
        put: '',
        test: [story, 'fails and leaves the cluster healthy'],
      },
    ],
  },
];
