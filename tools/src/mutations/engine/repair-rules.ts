import type { Mutation } from '../mutation.js';

const tests = 'plan/repair.test.ts';

/** The rules of repairs and rebuilds. */
export const repairRules: readonly Mutation[] = [
  {
    rule: 'a restart never bootstraps a second cluster',
    file: 'decide/steps/after.ts',
    find: "&& plan.restart !== 'members'",
    put: '',
    test: [tests, 'nodes without bootstrapping a cluster'],
  },
  {
    rule: 'an unreachable instance does not count as down',
    file: 'model/down.ts',
    find: "return guest?.kind === 'answered' && (",
    put: "return guest?.kind !== 'answered' || (",
    test: [tests, 'does not replace unreachable instances'],
  },
  {
    rule: 'a restart is never an upgrade',
    file: 'plan/repair.ts',
    find: "(intent === 'create' || intent === 'heal') && ",
    put: '',
    test: [tests, 'is never an upgrade'],
  },
  {
    rule: 'a member that has recovered is protected again',
    file: 'decide/steps/move-state.ts',
    find: '&& isDown(observation, node.name, replacement)',
    put: '',
    test: [tests, 'has come back since the plan'],
  },
  {
    rule: 'a repair starts no version that cannot read the data',
    file: 'plan/checks.ts',
    find: ' olderThanData,',
    put: '',
    test: [tests, 'never starts a version that cannot read'],
  },
  {
    rule: 'no healthy node is replaced while another is down',
    file: 'plan/checks.ts',
    find: ' otherNodeOut,',
    put: '',
    test: [tests, 'takes no healthy node down'],
  },
  {
    rule: 'a member without its data can only be rebuilt',
    file: 'plan/checks.ts',
    find: ' dataLost,',
    put: '',
    test: [tests, 'only a rebuild recovers it'],
  },
  {
    rule: 'the address moves only after the old data is gone',
    file: 'decide/steps/rebuild.ts',
    find: '[rebuildMember, moveAddress]',
    put: '[rebuildMember, step]',
    test: [tests, 'only a rebuild recovers it'],
  },
  {
    rule: 'a rebuild requires a quorum of the other members',
    file: 'plan/checks.ts',
    find: ' rebuildWithoutQuorum,',
    put: '',
    test: [tests, 'is not rebuilt without a quorum'],
  },
  {
    rule: 'the quorum is rechecked before data is discarded',
    file: 'decide/steps/rebuild.ts',
    find: ', quorumWithoutNode]',
    put: ']',
    test: [tests, 'keeps its data if the quorum is lost'],
  },
  {
    rule: 'a volume restored from a snapshot does not rejoin',
    file: 'plan/data-loss.ts',
    find: 'return restored === true && ',
    put: 'return false && ',
    test: [tests, 'stays down when a destroyed cluster is created again'],
  },
];
