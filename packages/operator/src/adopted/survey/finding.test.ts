import { expect, test } from 'vitest';
import { findingLines } from './finding.js';

test('what stands in the way comes first, what nodes have in common is said once, and the cure stands below', () => {
  const next = 'Start it.\nThen wait.';
  expect(
    findingLines([
      { kind: 'warning', says: 'is slow.' },
      { kind: 'refused', reason: 'data-on-root', node: 'a', says: 'is stopped.', next },
      { kind: 'refused', reason: 'data-on-root', node: 'b', says: 'is stopped.', next },
    ]),
  ).toEqual(['✗ a, b: is stopped.', '    Start it.', '    Then wait.', '! is slow.']);
});
