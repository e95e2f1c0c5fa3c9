import { expect, test } from 'vitest';
import type { StackState } from '../../provisioned/session/stack-state.js';
import { describeSshRule, ignoreMovedSsh, type PlanBasis } from './saved-plan.js';

const bare = { cluster: 'c', definition: 'd', image: 'i', instances: [] };

function createBasis(
  state: string,
  { operatorCidr = 'a', keyPair = 'k', id = 'vol-1', record = 1 } = {},
): PlanBasis {
  const stack = { description: { choices: { operatorCidr, keyPair } }, ids: new Set([id]) };
  return { ...bare, state, ...describeSshRule(stack as unknown as StackState, record) };
}

test.each([
  [{ operatorCidr: 'b' }, 'planned'],
  [{}, 'later'],
  [{ operatorCidr: 'b', keyPair: 'other' }, 'later'],
  [{ operatorCidr: 'b', id: 'vol-2' }, 'later'],
  [{ operatorCidr: 'b', record: 2 }, 'later'],
])('after %j, a plan is compared with the %s state', (changes, state) => {
  const now = createBasis('later', changes);
  expect(ignoreMovedSsh(createBasis('planned'), now).state).toBe(state);
  // A plan of a released version does not describe the SSH rule.
  expect(ignoreMovedSsh({ ...bare, state: 'planned' }, now).state).toBe('later');
});
