import type { Mutation } from '../mutation.js';

const tests = 'proof/conversion.test.ts';
const rollbackTests = 'proof/lost-in-rollback.test.ts';
const successorTests = 'proof/successor.test.ts';

/** The safety rules of a data conversion. */
export const dataRules: readonly Mutation[] = [
  {
    rule: 'a run never stops while members have different data formats',
    file: 'decide/active.ts',
    find: 'if (half !== null) return recoverySteps(situation) ?? [clusterEnd(situation, half)];',
    put: '',
    test: [tests, 'a stop or abort during a conversion waits for it to finish'],
  },
  {
    rule: 'an instance lost during a conversion is replaced on its volume',
    file: 'decide/active.ts',
    find: 'recoverySteps(situation) ?? ',
    put: '',
    test: ['proof/lost-converter.test.ts', 'if no instance can be launched for it'],
  },
  {
    rule: 'a conversion starts only while every member is healthy',
    file: 'decide/steps/data.ts',
    find: "unlessBegun('convert-data', [settingsSafe, ...everyNode(healthGates)])",
    put: '[]',
    test: [tests, 'no conversion starts while a member is down'],
  },
  {
    rule: 'in a rollback, a lost standby delays no other',
    file: 'decide/steps/data-orders.ts',
    find: "orderFor(here, 'restore', node, left) ?? ",
    put: '',
    test: [rollbackTests, 'does not delay another keeper'],
  },
  {
    rule: 'in a rollback, the keeper of the old data directly follows the leader',
    file: 'decide/steps/data-orders.ts',
    find: 'first: keepersFirst',
    put: 'first: leaderFirst',
    test: [rollbackTests, 'directly follows the leader'],
  },
  {
    rule: 'a member without old data stays on the new version while no other can give it a copy',
    file: 'decide/steps/data-orders.ts',
    find: '&& (index === 0 || mayOvertake(here, name))',
    put: '',
    test: [rollbackTests, 'if the keeper is lost before its turn'],
  },
  {
    rule: 'an instance that is lost after its member has returned to the old data is replaced',
    file: 'decide/data-site.ts',
    find: '&& !hasEveryMemberSwitched(situation)',
    put: '',
    test: [rollbackTests, 'gets a new instance'],
  },
  {
    rule: 'the image of a rollback never starts on converted data',
    file: 'decide/data-site.ts',
    find: "if (plan.conversion?.way === 'back' && !hasEveryMemberSwitched(situation)) return undefined;",
    put: '',
    test: [rollbackTests, 'leaves two members that serve'],
  },
  {
    rule: 'a lost successor does not delay the copy to another member',
    file: 'decide/steps/data-orders.ts',
    find: '[...left.filter(isOld), ...left]',
    put: 'left',
    test: [successorTests, 'does not delay the copy to another member'],
  },
  {
    rule: 'a conversion does not wait for a node whose volume is deleted',
    file: 'decide/steps/data.ts',
    find: 'after: [noRebuildNeeded, ',
    put: 'after: [',
    test: [successorTests, 'if the converted leader loses its volume'],
  },
  {
    rule: 'the snapshot of the old data is of a member that still has it',
    file: 'decide/steps/data.ts',
    find: '?.keepsOtherData',
    put: '',
    test: [successorTests, 'the last snapshot is of a volume with the old data'],
  },
  {
    rule: 'the snapshot of the old data contains every write',
    file: 'decide/strategies.ts',
    find: 'convertData, copyData, snapshotLeft',
    put: 'snapshotLeft, convertData, copyData',
    test: [tests, 'every node gets the image first'],
  },
  {
    rule: 'a repair converts no data',
    file: 'plan/conversion.ts',
    find: "intent === 'upgrade' && convertsFrom !== undefined",
    put: 'convertsFrom !== undefined',
    test: [tests, 'a repair keeps the old data'],
  },
  {
    rule: 'the image must also contain the old version',
    file: 'plan/conversion.ts',
    find: 'release.convertsFrom === undefined',
    put: 'false',
    test: [tests, 'an image without the old version is refused'],
  },
];
