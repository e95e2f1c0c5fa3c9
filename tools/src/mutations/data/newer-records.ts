import type { DataInvariant } from '../mutation.js';

const s3 = 'packages/aws/src/s3';
const operator = 'packages/operator/src';
const awsTest = `${s3}/stored-record.test.ts`;
const operatorTest = `${operator}/state/newer-records.test.ts`;

/** Invariants of records that several versions of Moult share. */
export const newerRecordInvariants: readonly DataInvariant[] = [
  {
    id: 'newer-records',
    rules: [
      {
        rule: 'a later version is refused',
        file: `${s3}/stored-record.ts`,
        find: 'version > latestVersion',
        put: 'false',
        test: [awsTest, 'asks for an update first'],
      },
      {
        rule: 'an unknown value is not called damage',
        file: `${s3}/stored-record.ts`,
        find: 'addition !== undefined',
        put: 'false',
        test: [awsTest, 'asks for an update first'],
      },
      {
        rule: 'unknown keys stay with their object',
        file: `${s3}/stored-record.ts`,
        find: '|| !isSame(wanted, known)',
        put: '',
        test: [awsTest, 'never moves unknown keys'],
      },
      {
        rule: 'a fence keeps unknown keys',
        file: `${s3}/current-run.ts`,
        find: '...pointer, fence',
        put: '...after.record, fence',
        test: [awsTest, 'keeps unknown keys within a run'],
      },
      {
        rule: 'a log keeps its stored entries',
        file: `${s3}/object-log.ts`,
        find: '...stored.log.entries',
        put: '...(await this.read()).entries',
        test: [awsTest, 'appending to a log'],
      },
      {
        rule: 'a recorded definition keeps unknown keys',
        file: `${operator}/definition/resolved.ts`,
        find: 'z.ZodType<ResolvedCluster> = z.looseObject(',
        put: 'z.ZodType<ResolvedCluster> = z.object(',
        test: [operatorTest, 'shows every unknown key'],
      },
    ],
    callSites: [
      {
        rule: 'definition.json keeps unknown keys',
        file: `${operator}/state/deployment-record.ts`,
        find: 'addUnknownKeys(record, stored))',
        put: 'record)',
        test: [operatorTest, 'through a rollback'],
      },
      {
        rule: 'secrets.json keeps unknown keys',
        file: `${operator}/state/secrets-note.ts`,
        find: 'note, await readStored(records)',
        put: 'note, null',
        test: [operatorTest, 'secrets.json keeps'],
      },
      {
        rule: 'the lock file keeps unknown keys',
        file: `${operator}/definition/lock-file.ts`,
        find: 'clusters }, stored',
        put: 'clusters }, null',
        test: [operatorTest, 'except those of a pin'],
      },
      {
        rule: 'roots.json keeps unknown keys',
        file: `${operator}/adopted/cluster/root-history.ts`,
        find: "stored.kind === 'parsed'",
        put: 'false',
        test: [operatorTest, 'roots.json keeps'],
      },
      {
        rule: 'held-groups.json keeps unknown keys',
        file: `${operator}/adopted/suspension-note.ts`,
        find: 'held, await readStored(account, cluster)',
        put: 'held, null',
        test: [operatorTest, 'held-groups.json keeps'],
      },
      {
        rule: 'the output of a newer stack is refused',
        file: `${operator}/provisioned/session/stack-state.ts`,
        find: "parsed.data.outputs['cluster']?.value ?? null",
        put: 'null',
        test: [operatorTest, 'does not count as unfinished'],
      },
    ],
  },
];
