import type { DataInvariant } from '../mutation.js';

const scripts = 'images/postgres/recipe/files/lib';
const successor = `${scripts}/successor.sh`;
const convert = `${scripts}/convert-data`;
const successorTests = 'images/postgres/src/successor.test.ts';
const linkTests = 'images/postgres/src/link-data.test.ts';
const imageChoice = 'packages/operator/src/provisioned/session/choose-image';
const probe = 'packages/postgres-probe/src';
const pluginTests = `${probe}/slots/output-plugins.test.ts`;

/** Invariants that keep commits and logical consumers through an upgrade of PostgreSQL. */
export const postgresUpgradeInvariants: readonly DataInvariant[] = [
  {
    id: 'postgres-two-copies',
    rules: [
      {
        rule: 'a standby is linked only at the checkpoint of the primary',
        file: `${scripts}/link-data`,
        find: '[ "$checkpoint" = "$2" ] ||',
        put: 'true ||',
        test: [linkTests, 'at another checkpoint than the primary'],
      },
      {
        rule: 'renamed files are not linked',
        file: `${scripts}/link-data`,
        find: '[ -z "$renamed" ] ||',
        put: 'true ||',
        test: [linkTests, 'linked under other names'],
      },
      {
        rule: 'old data that shares files cannot be started',
        file: successor,
        find: 'as_postgres rm -f "$data/$before/global/pg_control"',
        put: ':',
        test: [successorTests, 'gives up the old data first'],
      },
      {
        rule: 'the successor takes over only on the timeline of the primary',
        file: successor,
        find: 'has_timeline_history "$new" || return 1',
        put: ':',
        test: [successorTests, 'the successor does not take over'],
      },
      {
        rule: 'a base backup confirms no commit',
        file: `${scripts}/postgres-configure`,
        find: ', "no-slot"]',
        put: ']',
        test: [successorTests, 'a copy in progress confirms no commit'],
      },
      {
        rule: 'an image that cannot convert a standby is recognized',
        file: `${imageChoice}.ts`,
        find: 'convertsStandby !== true',
        put: 'false',
        test: [`${imageChoice}.test.ts`, 'begin a conversion'],
      },
    ],
    callSites: [
      {
        rule: 'a conversion prepares a successor',
        file: convert,
        find: 'prepare_successor "$end"',
        put: 'successor_address=none',
        test: [successorTests, 'a conversion converts a standby in place'],
      },
      {
        rule: 'another standby waits for the successor',
        file: convert,
        find: 'wait_for_successor',
        put: ':',
        test: [successorTests, 'another standby waits for the successor'],
      },
      {
        rule: 'the planner refuses an image that must not convert',
        file: 'packages/rolling-upgrade/src/plan/conversion.ts',
        find: 'release.conversionBlocker !== undefined',
        put: 'false',
        test: [
          'packages/rolling-upgrade/src/proof/conversion.test.ts',
          'is refused before a node is replaced',
        ],
      },
    ],
  },
  {
    id: 'output-plugins',
    rules: [
      {
        rule: 'a list that a file sets is extended, not replaced',
        file: `${probe}/slots/output-plugins.ts`,
        find: '(await primary.status(limits)).outputPlugins ??',
        put: '',
        test: [pluginTests, 'the declared plugin is added to'],
      },
    ],
    callSites: [
      {
        rule: 'a run allows the plugins before it stops a member',
        file: `${probe}/driver/driver.ts`,
        find: 'await allowDeclaredPlugins(client, limits);',
        put: '',
        test: [pluginTests, 'the declared plugin is added to'],
      },
      {
        rule: 'a switchover checks the plugins of the next primary',
        file: `${probe}/driver/driver.ts`,
        find: 'obstacle !== null',
        put: 'false',
        test: [pluginTests, 'no switchover goes to a member that would reject'],
      },
    ],
  },
];
