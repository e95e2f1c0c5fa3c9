import type { DataInvariant } from '../mutation.js';

const configure = 'images/mongodb/cluster/files/mongodb-configure';
const tests = 'images/mongodb/src/scripts.test.ts';
const finalize = 'packages/operator/src/rollout/finalize.ts';
const finalizeTests = 'packages/operator/src/rollout/finalize.test.ts';
const plan = 'packages/rolling-upgrade/src/plan';

/** Invariants that protect acknowledged writes in a MongoDB replica set. */
export const mongodbInvariants: readonly DataInvariant[] = [
  {
    id: 'mongodb-no-empty-member',
    rules: [
      {
        rule: 'an empty member starts only in a new cluster',
        file: configure,
        find: '[ "$initialise" = "$volume" ]',
        put: 'true',
        test: [tests, 'is refused in an existing cluster'],
      },
      {
        rule: 'a volume that has held data never starts empty',
        file: configure,
        find: '[ ! -e "$mongodb_volume/founded" ]',
        put: 'true',
        test: [tests, 'is refused despite the tag'],
      },
    ],
    callSites: [
      {
        rule: 'the first start marks the volume',
        file: 'images/mongodb/cluster/files/mongodb-founded',
        find: 'mark_founded',
        put: 'true',
        test: [tests, 'marks only a volume with data'],
      },
    ],
  },
  {
    id: 'finalize-all-members',
    rules: [
      {
        rule: 'a member on another version blocks finalization',
        file: finalize,
        find: 'if (answer.version === version) return [];',
        put: 'return [];',
        test: [finalizeTests, 'is refused before the prompt'],
      },
    ],
    callSites: [
      {
        rule: 'the members are checked again after the confirmation',
        file: finalize,
        find: 'const fresh = await assess(finalizing);',
        put: 'const fresh = shown;',
        test: [finalizeTests, 'that appears during the prompt is refused'],
      },
    ],
  },
  {
    id: 'catch-up-window',
    rules: [
      {
        rule: 'a window shorter than the deadlines is refused',
        file: `${plan}/catch-up.ts`,
        find: 'windowMs >= outMs',
        put: 'true',
        test: [`${plan}/catch-up.test.ts`, 'an upgrade is refused'],
      },
    ],
    callSites: [
      {
        rule: 'the planner checks the window',
        file: `${plan}/checks.ts`,
        find: '  catchUpWindowTooShort,',
        put: '',
        test: [`${plan}/catch-up.test.ts`, 'an upgrade is refused'],
      },
    ],
  },
];
