import type { Mutation } from '../mutation.js';

const tests = 'proof/conversion.test.ts';

/** The safety rules of a data conversion. */
export const dataRules: readonly Mutation[] = [
  {
    rule: 'a run is never left while members have unlike data',
    file: 'decide/active.ts',
    find: 'if (half !== null) return broughtBack(situation) ?? [clusterEnd(situation, half)];',
    put: '',
    test: [tests, 'waits for its end'],
  },
  {
    rule: 'a machine that is lost while members have unlike data is replaced on its volume',
    file: 'decide/active.ts',
    find: 'broughtBack(situation) ?? ',
    put: '',
    test: ['proof/lost-converter.test.ts', 'where no machine can be had for it'],
  },
  {
    rule: 'data is converted only while every member is well',
    file: 'decide/steps/data.ts',
    find: "unlessBegun('convert-data', [settingsSafe, ...everyNode(wholeAgain)])",
    put: '[]',
    test: [tests, 'while a member is away nobody converts'],
  },
  {
    rule: 'on the way back, a standby without a machine holds up no other',
    file: 'decide/steps/data.ts',
    find: 'act: orderToRestore,',
    put: "act: (here) => nextOrder(here, { step: 'restore-data', act: 'restore', first: leaderFirst }),",
    test: ['proof/lost-converter.test.ts', 'does not hold up the other one'],
  },
  {
    rule: 'the data that members have left is kept with every write in it',
    file: 'decide/strategies.ts',
    find: 'convertData, copyData, snapshotLeft',
    put: 'snapshotLeft, convertData, copyData',
    test: [tests, 'every node gets the image first'],
  },
  {
    rule: 'data is converted only by an image that runs the version of before, too',
    file: 'plan/conversion.ts',
    find: 'release.convertsFrom === undefined',
    put: 'false',
    test: [tests, 'an image without the version of before'],
  },
];
