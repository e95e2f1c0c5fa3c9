import type { DataInvariant } from '../mutation.js';

const repair = 'packages/cassandra-probe/src/data-repair';
const service = 'packages/cassandra-probe/src/service';
const scripts = 'packages/cassandra-probe/src/node';
const engine = 'packages/rolling-upgrade/src';
const operator = 'packages/operator/src';
const program = `${repair}/program.ts`;
const programTests = `${repair}/program.test.ts`;
const gate = `${engine}/decide/gates/data-repaired.ts`;
const runTests = `${engine}/proof/data-repairs.test.ts`;
const revivalTests = `${operator}/rollout/revivals.test.ts`;
const damageTests = `${operator}/backup/damaged-replicas.test.ts`;

/** Invariants that keep every replica of Cassandra complete and readable. */
export const cassandraDataRepairInvariants: readonly DataInvariant[] = [
  {
    id: 'data-repairs',
    rules: [
      {
        rule: 'a start without a drain owes a data repair',
        file: program,
        find: "elif has_entry 'running-*' ||",
        put: 'elif',
        test: [programTests, 'owes a data repair'],
      },
      {
        rule: 'a long absence owes a data repair',
        file: program,
        find: 'mark cut-off "$alive"',
        put: ':',
        test: [programTests, 'owes a data repair'],
      },
      {
        rule: 'a full disk owes a data repair',
        file: program,
        find: 'owe full-disk',
        put: ':',
        test: [programTests, 'waits for space'],
      },
      {
        rule: 'a failed data repair stays owed',
        file: program,
        find: '[ -z "$(list_owed)" ] || return 0',
        put: '',
        test: [programTests, 'only its failed tables'],
      },
      {
        rule: 'no data repair crosses major versions',
        file: program,
        find: '&& majors == 1',
        put: '',
        test: [programTests, 'starts once it can'],
      },
      {
        rule: 'a table without tombstones gets no data repair',
        file: program,
        find: '[ "$grace" = 0 ] ||',
        put: '',
        test: [programTests, 'leaves out tables'],
      },
      {
        rule: "a peer's crash during an absence owes a data repair",
        file: `${repair}/owed.ts`,
        find: 'return hasLostHints ?',
        put: 'return false ?',
        test: [`${repair}/owed.test.ts`, 'if a peer crashed'],
      },
      {
        rule: 'a data repair does not delay a rollback',
        file: gate,
        find: "plan.intent === 'rollback' ||",
        put: '',
        test: [runTests, 'does not delay a rollback'],
      },
      {
        rule: 'a data repair does not delay an abort',
        file: gate,
        find: "progress.phase.kind === 'aborting' ||",
        put: '',
        test: [runTests, 'does not delay an abort'],
      },
      {
        rule: 'a data repair does not delay the return of a failed node',
        file: gate,
        find: '|| hasFailedNodeWaiting(here)',
        put: '',
        test: [runTests, 'does not delay the rebuild'],
      },
      {
        rule: 'a node is stale beyond gc_grace_seconds',
        file: `${repair}/absence.ts`,
        find: 'limitMs < absenceMs',
        put: 'false',
        test: [`${repair}/absence.test.ts`, 'is stale once'],
      },
      {
        rule: 'no plan starts a stale node',
        file: `${operator}/rollout/state-at-risk.ts`,
        find: 'returning.some(({ node }) => node === onlyOn)',
        put: 'false',
        test: [revivalTests, 'starts a stale node only if'],
      },
      {
        rule: 'new images sync every write',
        file: 'images/cassandra/cluster/index.ts',
        find: '...listSyncFiles(request),',
        put: '',
        test: ['images/cassandra/src/recipe.test.ts', 'the image syncs every write'],
      },
    ],
    callSites: [
      {
        rule: 'a run checks the start of a returning member',
        file: `${operator}/provisioned/engine/open-cluster.ts`,
        find: 'ports: withStartChecks(ports, plan)',
        put: 'ports',
        test: [`${operator}/provisioned/engine/open-cluster.test.ts`, 'refusal to start'],
      },
      {
        rule: 'a run follows the ledgers of the members',
        file: 'packages/cassandra-probe/src/driver/driver.ts',
        find: 'attendant.follow(reading.reports,',
        put: 'attendant.follow([],',
        test: ['packages/cassandra-probe/src/driver/driver.test.ts', 'an owed data repair'],
      },
      {
        rule: 'no node stops before an owed data repair',
        file: `${engine}/decide/steps/move-state.ts`,
        find: 'clusterSettled, dataRepaired,',
        put: 'clusterSettled,',
        test: [runTests, 'no node stops while'],
      },
      {
        rule: 'no run succeeds before an owed data repair',
        file: `${engine}/decide/steps/after.ts`,
        find: 'clusterSettled, dataRepaired,',
        put: 'clusterSettled,',
        test: [runTests, 'reports no success'],
      },
      {
        rule: "a run obeys the driver's refusal of a start",
        file: `${operator}/provisioned/engine/check-starts.ts`,
        find: "guard('volume', effect.volume,",
        put: "guard('volume', '',",
        test: [`${operator}/provisioned/engine/check-starts.test.ts`, 'neither its volume'],
      },
      {
        rule: 'a plan is checked against gc_grace_seconds',
        file: `${operator}/rollout/plan-rollout.ts`,
        find: '...listOutlasted(input)',
        put: '',
        test: [revivalTests, 'keeps its tombstones'],
      },
    ],
  },
  {
    id: 'damaged-replicas',
    rules: [
      {
        rule: 'a read error is no damage',
        file: `${scripts}/digests.ts`,
        find: '|| exit 1',
        put: '|| echo "$file"',
        test: [`${scripts}/digests.test.ts`, 'cannot be read'],
      },
      {
        rule: 'a table that is damaged twice is not dropped',
        file: `${operator}/backup/damaged-replicas.ts`,
        find: '!others.includes(part)',
        put: 'true',
        test: [damageTests, 'only if the others have it intact'],
      },
      {
        rule: 'a restore halts at a data repair that keeps failing',
        file: `${service}/backup.ts`,
        find: 'message.includes(givenUp)',
        put: 'false',
        test: [`${service}/recovery-scripts.test.ts`, 'halts the restore'],
      },
    ],
    callSites: [
      {
        rule: 'a backup checks the digests',
        file: `${operator}/backup/take-backup.ts`,
        find: 'await checkReplicas(session, source)',
        put: '[source].slice(1)',
        test: [damageTests, 'is stored, and names it'],
      },
      {
        rule: 'a restore drops the damaged tables',
        file: `${service}/backup.ts`,
        find: "buildDropScript('$PWD/cassandra.restored', damaged)",
        put: "''",
        test: [`${service}/recovery-scripts.test.ts`, 'drops only its damaged tables'],
      },
    ],
  },
];
