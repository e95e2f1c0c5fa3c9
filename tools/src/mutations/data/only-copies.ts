import type { DataInvariant } from '../mutation.js';

const operator = 'packages/operator/src';
const described = 'packages/described-service';
const cassandra = 'packages/cassandra-probe/src';
const rebuildTests = `${operator}/provisioned/rollout/only-copies.test.ts`;
const backupTests = `${operator}/rollout/backup-choice.test.ts`;
const needTests = `${operator}/commands/apply/backup-need.test.ts`;
const kafkaTests = `${described}/src/kafka-losses.test.ts`;

/** Invariants of the data that only one node has, and of changes that cannot be undone. */
export const onlyCopyInvariants: readonly DataInvariant[] = [
  {
    id: 'only-copy',
    rules: [
      {
        rule: 'the data of a rebuilt node is lost',
        file: `${operator}/rollout/state-at-risk.ts`,
        find: '!isPlannedChange(plan)) return discarded;',
        put: '!isPlannedChange(plan)) return [];',
        test: [rebuildTests, 'stops nothing until'],
      },
      {
        rule: 'names that differ in case are different data',
        file: `${operator}/rollout/state-at-risk.ts`,
        find: 'onlyOn === undefined && one.toLowerCase()',
        put: 'one.toLowerCase()',
        test: [rebuildTests, 'stops nothing until'],
      },
      {
        rule: 'a failed query is no evidence of a copy',
        file: `${operator}/provisioned/rollout/only-copies.ts`,
        find: '({ whyUnknown: errorMessage(error) })',
        put: '({ copies: [] })',
        test: [rebuildTests, 'if the members cannot tell'],
      },
      {
        rule: 'a volume from a snapshot has data',
        file: `${operator}/provisioned/rollout/only-copies.ts`,
        find: "|| loss === 'volume-restored'",
        put: '',
        test: [rebuildTests, 'from a snapshot may still'],
      },
      {
        rule: 'a description with downtime must list its only copies',
        file: `${described}/src/members/only-copies.ts`,
        find: 'safeToStop?.downtime === undefined',
        put: 'true',
        test: [kafkaTests, 'without onlyCopies'],
      },
      {
        rule: 'a ring that no peer reports is unknown',
        file: `${cassandra}/service/rebuild.ts`,
        find: 'if (rings.length === 0)',
        put: 'if (false)',
        test: [`${cassandra}/service/rebuild.test.ts`, 'do not respond'],
      },
    ],
    callSites: [
      {
        rule: 'a rebuild is planned with its losses',
        file: `${operator}/provisioned/rollout/replace.ts`,
        find: 'observed: addRebuildLosses(observed, losses)',
        put: 'observed',
        test: [rebuildTests, 'stops nothing until'],
      },
      {
        rule: 'a described service lists them',
        file: `${described}/src/service.ts`,
        find: 'listOnlyCopies(description, context, layout)',
        put: 'Promise.resolve([])',
        test: [kafkaTests, 'with the number of partitions'],
      },
      {
        rule: 'a ring lists them',
        file: `${cassandra}/service/rebuild.ts`,
        find: ' listOnlyCopies,',
        put: '',
        test: [`${cassandra}/service/rebuild.test.ts`, 'only one peer knows'],
      },
    ],
  },
  {
    id: 'feature-levels',
    rules: [
      {
        rule: 'a level that the target lacks refuses',
        file: `${described}/src/rules.ts`,
        find: 'unsupported.length > 0',
        put: 'false',
        test: [kafkaTests, 'older than the finalized'],
      },
    ],
    callSites: [
      {
        rule: 'a rollback compares the levels',
        file: `${described}/src/rules.ts`,
        find: 'compareLevels(Object.keys(levels), way)',
        put: 'listed',
        test: [kafkaTests, 'older than the finalized'],
      },
      {
        rule: 'an observation has the levels',
        file: `${described}/src/observe.ts`,
        find: '[...failed, ...levels]',
        put: 'failed',
        test: [kafkaTests, 'older than the finalized'],
      },
    ],
  },
  {
    id: 'backup-first',
    rules: [
      {
        rule: 'an irreversible change needs a backup',
        file: `${operator}/rollout/backup-choice.ts`,
        find: '!isIrreversible && requested !== true',
        put: 'requested !== true',
        test: [backupTests, 'a plain apply'],
      },
      {
        rule: 'a version step is irreversible',
        file: `${operator}/commands/apply/backup-need.ts`,
        find: 'step.isIrreversible ||',
        put: '',
        test: [backupTests, 'a plain apply'],
      },
      {
        rule: 'a first apply stays irreversible until it reaches a node',
        file: `${operator}/commands/apply/backup-need.ts`,
        find: '&& isTakeover(upgrade)',
        put: '&& upgrade.from === null',
        test: [backupTests, 'tries its failed backup again'],
      },
      {
        rule: 'a recorded conversion is still pending',
        file: `${operator}/commands/apply/backup-need.ts`,
        find: 'isDeployed && !isIrreversible',
        put: 'isDeployed',
        test: [needTests, 'backs up a conversion'],
      },
      {
        rule: 'kept data has a version',
        file: `${operator}/commands/apply/backup-need.ts`,
        find: 'version ?? recorded ?? []',
        put: '[]',
        test: [backupTests, 'that kept data gets'],
      },
      {
        rule: 'a step that has begun takes none by default',
        file: `${operator}/rollout/version-step.ts`,
        find: 'pending.length < versions.length',
        put: 'false',
        test: [backupTests, 'after an abort'],
      },
      {
        rule: 'an image does not begin a conversion',
        file: `${operator}/rollout/version-step.ts`,
        find: 'converts ? running :',
        put: 'false ? running :',
        test: [needTests, 'does not mean'],
      },
      {
        rule: 'a resize is irreversible',
        file: `${operator}/commands/apply/resize-change.ts`,
        find: 'isIrreversible: !hasRun',
        put: 'isIrreversible: false',
        test: [backupTests, 'the number of backups'],
      },
    ],
    callSites: [
      {
        rule: 'apply takes it',
        file: `${operator}/commands/apply/plan-and-apply.ts`,
        find: "const backup = choice.kind === 'taken';",
        put: 'const backup = false;',
        test: [backupTests, 'a plain apply'],
      },
      {
        rule: 'apply decides again once SSH is open',
        file: `${operator}/commands/apply/provisioned-change.ts`,
        find: '(await readNeed()).isProvisional === true',
        put: 'false',
        test: [needTests, 'if SSH is blocked'],
      },
      {
        rule: 'a resize takes it before it is recorded',
        file: `${operator}/commands/apply/resize-change.ts`,
        find: 'await backUpBeforeResize(given, verify);',
        put: ';',
        test: [backupTests, 'blocks no repair'],
      },
      {
        rule: 'finalize takes it',
        file: `${operator}/rollout/finalize.ts`,
        find: 'await backup.take?.();',
        put: ';',
        test: [backupTests, 'saves these formats'],
      },
      {
        rule: 'the upgrade of a release takes it',
        file: `${operator}/commands/upgrade/run.ts`,
        find: 'if (keepsData(applied))',
        put: 'if (false)',
        test: [`${operator}/commands/upgrade/run.test.ts`, 'takes a backup only if'],
      },
    ],
  },
];
