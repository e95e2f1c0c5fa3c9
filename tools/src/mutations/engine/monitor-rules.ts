import type { Mutation } from '../mutation.js';

/** Rules of image checks, and of work that grows with the data. */
export const monitorRules: readonly Mutation[] = [
  {
    rule: 'an image that lacks what the data needs halts the run',
    file: 'decide/gates/image-fits-data.ts',
    find: 'first !== undefined',
    put: 'false',
    test: ['proof/image-checks.test.ts', 'halts at the canary'],
  },
  {
    rule: 'the image of a new instance is checked',
    file: 'decide/steps/after.ts',
    find: "(here) => imageFitsData(here, 'prove')",
    put: '',
    test: ['proof/image-checks.test.ts', 'halts at the canary'],
  },
  {
    rule: 'the image of a new root volume is checked',
    file: 'decide/steps/root.ts',
    find: "(here) => imageFitsData(here, 'prove')",
    put: '',
    test: ['proof/image-checks.test.ts', 'halts at the canary'],
  },
  {
    rule: 'leadership moves only to checked images',
    file: 'decide/steps/before.ts',
    find: '[othersWhole, successorsFit]',
    put: '[othersWhole]',
    test: ['proof/image-checks.test.ts', 'if earlier runs have left'],
  },
  {
    rule: 'the leader stops only for checked images',
    file: 'decide/steps/before.ts',
    find: 'after: [ successorsFit,',
    put: 'after: [',
    test: ['proof/image-checks.test.ts', 'if earlier runs have left'],
  },
  {
    rule: 'a failed image check proves nothing',
    file: 'decide/gates/image-fits-data.ts',
    find: "if (typeof check === 'string') return",
    put: 'if (false) return',
    test: ['proof/image-checks.test.ts', 'proves nothing'],
  },
  {
    rule: 'a lack that every member has blocks nothing',
    file: 'decide/gates/image-fits-data.ts',
    find: 'met.has(name)',
    put: 'true',
    test: ['proof/image-checks.test.ts', 'every member had before'],
  },
  {
    rule: 'an image check blocks no repair',
    file: 'decide/gates/image-fits-data.ts',
    find: 'return isBinding ||',
    put: 'return true ||',
    test: ['proof/image-checks.test.ts', 'back with a warning'],
  },
  {
    rule: 'work that advances restarts the deadline',
    file: 'decide/deadline.ts',
    find: 'work?.advancedAt ?? 0',
    put: '0',
    test: ['proof/long-work.test.ts', 'outlasts the deadline'],
  },
  {
    rule: 'only a new maximum counts as progress',
    file: 'perform/monitor.ts',
    find: 'done <=',
    put: 'done ===',
    test: ['proof/long-work.test.ts', 'runs into the deadline'],
  },
  {
    rule: 'no work extends the downtime of a member',
    file: 'decide/work.ts',
    find: '!out.every(({ node }) => isLive(node))',
    put: 'false',
    test: ['proof/long-work.test.ts', 'that a member is down'],
  },
  {
    rule: 'progress extends a step by at most a day',
    file: 'decide/deadline.ts',
    find: 'since + maxExtensionMs',
    put: 'Infinity',
    test: ['proof/long-work.test.ts', 'at most a day'],
  },
];
