import type { DataInvariant } from '../mutation.js';

const engine = 'packages/rolling-upgrade/src';
const diagnosis = 'packages/operator/src/rollout/diagnosis';
const advice = `${diagnosis}/advice.test.ts`;
const inspector = `${diagnosis}/member-inspector.test.ts`;
const stop = `${engine}/decide/gates/safe-to-stop.test.ts`;

/** Invariants of the causes of unhealthy members, and of the advice that follows from them. */
export const diagnosisInvariants: readonly DataInvariant[] = [
  {
    id: 'advice-needs-evidence',
    rules: [
      {
        rule: 'members that answer lead to no restore',
        file: `${engine}/plan/diagnosis.ts`,
        find: '!mayHoldNewestData(state) || isOnlyLoss',
        put: 'true',
        test: [advice, 'for a majority that still answers'],
      },
      {
        rule: 'damage beside the data leads to no restore',
        file: `${engine}/plan/causes.ts`,
        find: 'sparesData === true',
        put: 'false',
        test: [advice, 'for damage beside the data'],
      },
      {
        rule: 'only the single corrupt member is advised to be removed',
        file: 'packages/etcd-probe/src/health/hashes.ts',
        find: 'Math.max(3, seen.members.length)',
        put: '1',
        test: ['packages/etcd-probe/src/health/hashes.test.ts', 'the corrupt member'],
      },
      {
        rule: 'another cause rules out damage',
        file: `${engine}/plan/causes.ts`,
        find: 'resembleDamage.includes(kind)',
        put: 'false',
        test: [advice, 'can explain the damage'],
      },
      {
        rule: 'another image rules out damage',
        file: `${engine}/plan/causes.ts`,
        find: 'instance?.image === state.instance?.image',
        put: 'true',
        test: [advice, 'for the only member on a new image'],
      },
      {
        rule: 'a full disk precedes the log',
        file: `${diagnosis}/classify-evidence.ts`,
        find: "full.includes('data')",
        put: 'false',
        test: [inspector, 'a report of damage with'],
      },
      {
        rule: 'the log of a running unit shows no damage',
        file: `${diagnosis}/classify-evidence.ts`,
        find: 'alsoWhile === state',
        put: 'true',
        test: [inspector, 'a report of damage with'],
      },
      {
        rule: 'no apply is advised while a node is unreachable',
        file: 'packages/operator/src/provisioned/rollout/repair-advice.ts',
        find: '!mayBeServing &&',
        put: '',
        test: [advice, 'does not advise apply for a full disk'],
      },
      {
        rule: 'an SSH timeout does not skip safeToStop',
        file: `${engine}/decide/gates/safe-to-stop.ts`,
        find: '&& isInstanceOff(here)',
        put: '',
        test: [stop, 'an SSH timeout does not skip'],
      },
    ],
    callSites: [
      {
        rule: 'damaged members count against the quorum',
        file: `${engine}/plan/diagnosis.ts`,
        find: 'state.lost !== null || damaged.includes(state)',
        put: 'state.lost !== null',
        test: [advice, 'for a damaged majority'],
      },
      {
        rule: 'a refused rollout counts the neighbours of a grown ring',
        file: 'packages/operator/src/provisioned/rollout/refuse-futile.ts',
        find: 'await addInitialSize(session, description)',
        put: 'description',
        test: [advice, 'the first size of a grown ring'],
      },
      {
        rule: 'the quoted log of a halt is redacted',
        file: 'packages/operator/src/rollout/diagnosis/service-log.ts',
        find: 'redactLog(line, secrets, maxLineLength)',
        put: 'line',
        test: ['packages/operator/src/rollout/diagnosis/service-log.test.ts', 'has no secret'],
      },
      {
        rule: 'the log of a crash is redacted',
        file: 'packages/aws/src/observe/aws-observer.ts',
        find: 'await this.#redactCrash(status)',
        put: 'status',
        test: ['packages/aws/src/observe/crash-log.test.ts', 'the log of a crash'],
      },
      {
        rule: 'errors of the system are looked for',
        file: `${diagnosis}/member-inspector.ts`,
        find: 'units.map(addSystemErrors)',
        put: 'units',
        test: [inspector, 'a report of damage with'],
      },
      {
        rule: 'a quote is redacted',
        file: `${diagnosis}/classify-evidence.ts`,
        find: 'redactLog(quote(line), secrets)',
        put: 'quote(line)',
        test: [inspector, 'quoted without secrets'],
      },
      {
        rule: 'an unreachable instance passes safeToStop too',
        file: `${engine}/decide/steps/root.ts`,
        find: '[...inPlaceGates, safeToStop]',
        put: 'inPlaceGates',
        test: [stop, 'an SSH timeout does not skip'],
      },
    ],
  },
];
