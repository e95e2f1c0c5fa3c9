import type { DataInvariant } from '../mutation.js';

const scripts = 'packages/described-service/descriptions/kafka';
const dataTests = 'packages/described-service/src/kafka-data.test.ts';
const operator = 'packages/operator/src';

/** Invariants of a described service's data: its state in `status`, and a member that catches up. */
export const dataHealthInvariants: readonly DataInvariant[] = [
  {
    id: 'data-health',
    rules: [
      {
        rule: 'unavailable data is not healthy',
        file: `${operator}/messages/leadership.ts`,
        find: 'doubt === undefined',
        put: 'true',
        test: [`${operator}/messages/data-lines.test.ts`, 'the headline is'],
      },
      {
        rule: 'a failed call leaves the data unknown',
        file: 'packages/described-service/src/members/sections.ts',
        find: 'data: reportUncheckedData(because)',
        put: 'data: { findings: [] }',
        test: [dataTests, 'the data is unknown'],
      },
      {
        rule: 'an offline partition is unavailable',
        file: `${scripts}/partitions.sh`,
        find: 'add("offline")',
        put: '',
        test: [dataTests, 'an offline partition is unavailable'],
      },
    ],
    callSites: [
      {
        rule: 'the status of a created cluster judges the data',
        file: `${operator}/provisioned/rollout/summary.ts`,
        find: 'formatHeadline(seen.service)',
        put: 'formatHeadline({ ...seen.service, data: { findings: [] } })',
        test: [`${operator}/provisioned/rollout/summary.test.ts`, 'does not call unavailable data healthy'],
      },
      {
        rule: 'the status of an adopted cluster judges the data',
        file: `${operator}/adopted/describe-members.ts`,
        find: 'formatHeadline(seen.service)',
        put: 'formatHeadline({ ...seen.service, data: { findings: [] } })',
        test: [`${operator}/adopted/described-run.test.ts`, 'reports unavailable data'],
      },
    ],
  },
  {
    id: 'described-catch-up',
    rules: [
      {
        rule: 'a member that has caught up is not measured',
        file: 'packages/described-service/src/members/progress.ts',
        find: '!isBehind ||',
        put: '',
        test: [dataTests, 'extends no deadline'],
      },
      {
        rule: 'a crashing member is not measured',
        file: 'packages/described-service/src/members/progress.ts',
        find: '|| respondent.restarts !== undefined',
        put: '',
        test: [dataTests, 'extends no deadline'],
      },
      {
        rule: 'only preferred leaders are elected',
        file: `${scripts}/partitions.sh`,
        find: '--election-type preferred',
        put: '--election-type unclean',
        test: [dataTests, 'never unclean'],
      },
    ],
    callSites: [
      {
        rule: 'a member takes on work only after its health check',
        file: 'packages/rolling-upgrade/src/decide/steps/calls.ts',
        find: "step, ...(hasCallAt('after-catch-up') ? [afterCatchUp] : [])",
        put: "...(hasCallAt('after-catch-up') ? [afterCatchUp] : []), step",
        test: ['packages/rolling-upgrade/src/proof/service-calls.test.ts', 'calls are sent in order'],
      },
    ],
  },
];
