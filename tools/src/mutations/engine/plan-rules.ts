import type { Mutation } from '../mutation.js';

const tests = 'plan/plan-upgrade.test.ts';

/** The planner's refusals, and its order of nodes. */
export const planRules: readonly Mutation[] = [
  ...refusal('evenCount', 'an even node count is refused', 'when the count is even'),
  ...refusal(
    'tooManyAtOnce',
    'stopping several voters at once is refused',
    'when more than one node may be out',
  ),
  ...refusal('imageNotReleasable', 'a revoked or untested image is refused', 'when the image was revoked'),
  ...refusal(
    'bakeTooShort',
    'a bake time below two election timeouts is refused',
    'when the bake time is shorter',
  ),
  ...refusal('volumes', 'a missing volume, or one in another zone, is refused', 'when a volume is missing'),
  ...refusal(
    'unlessRecreated(beyondTolerance)',
    'more unhealthy members than the quorum tolerates are refused',
    'when more members are unhealthy',
  ),
  ...refusal(
    'unlessRecreated(zoneLost)',
    'two unhealthy nodes in one zone are refused',
    'when two nodes of one zone',
  ),
  ...refusal(
    'unlessOnlyRebuilding(diskFull)',
    'a full data volume is refused',
    'when a data disk is full, unless the usage is unknown or the plan is a rollback',
  ),
  ...refusal(
    'accessDenied',
    'a member that denies access is not replaced as unhealthy',
    'when a member denies access',
  ),
  ...refusal(
    'unlessOnlyRebuilding(unsafeSettings)',
    'unsafe settings are refused',
    'when a setting is unsafe',
  ),
  ...refusal('versionPath', 'an unsupported version path is refused', 'when the version path'),
  ...refusal('wayBack', 'an unsafe downgrade is refused', 'when the data cannot be downgraded'),
  ...refusal('removedMembers', 'removing members is refused', 'when members would have to leave'),
  ...refusal(
    'unlessRecreated(existingCluster)',
    'creating a cluster over existing data is refused',
    'when create finds a cluster',
  ),
  {
    rule: 'a node is re-created only if it has its data',
    file: 'plan/repair.ts',
    find: "if (!state.isDown || state.lost !== null || only?.rebuild === true) return false; return founding || state.history === 'initialised';",
    put: 'return state.isDown;',
    test: ['proof/comes-back.test.ts', 'a node whose volume has no data is left alone'],
  },
  {
    rule: 'a node is re-created only if it has no live instance',
    file: 'plan/situation.ts',
    find: 'instance === null && surplus.length === 0 && version === null',
    put: 'version === null',
    test: ['proof/comes-back.test.ts', 'a node whose instance is running is left alone'],
  },
  {
    rule: 'the leader goes last',
    file: 'plan/order.ts',
    find: 'leader: 3',
    put: 'leader: 1.5',
    test: [tests, 'takes followers first'],
  },
  {
    rule: 'unhealthy nodes go first',
    file: 'plan/order.ts',
    find: 'unhealthy: 0',
    put: 'unhealthy: 2.5',
    test: [tests, 'takes unhealthy nodes first'],
  },
  {
    rule: 'a modified plan is rejected',
    file: 'plan/hash.ts',
    find: 'return digest(content) === hash',
    put: 'return true',
    test: [tests, 'round-trips through JSON, and is rejected if altered'],
  },
];

function refusal(check: string, rule: string, name: string): readonly Mutation[] {
  return [{ rule, file: 'plan/checks.ts', find: ` ${check},`, put: ' ', test: [tests, name] }];
}
