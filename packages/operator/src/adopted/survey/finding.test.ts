import { expect, test } from 'vitest';
import { findingLines } from './finding.js';

test('blockers come first, findings shared by nodes are merged, and the remedy follows each', () => {
  const next = 'Start it.\nThen wait.';
  expect(
    findingLines([
      { kind: 'warning', says: 'is slow.' },
      { kind: 'refused', reason: 'data-on-root', node: 'a', says: 'is stopped.', next },
      { kind: 'refused', reason: 'data-on-root', node: 'b', says: 'is stopped.', next },
    ]),
  ).toEqual(['✗ a, b: is stopped.', '    Start it.', '    Then wait.', '! is slow.']);
});
