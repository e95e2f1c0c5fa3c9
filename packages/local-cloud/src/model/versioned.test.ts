import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { LaggingTable } from './versioned.js';

test('a write takes effect at once and becomes visible after its lag', () => {
  let now = 0;
  const table = new LaggingTable<string>(
    () => 100,
    () => now,
  );
  table.put('a', 'first');
  expect([table.get('a'), table.findVisible('a'), table.listVisible()]).toEqual(['first', undefined, []]);
  now = 100;
  expect(table.findVisible('a')).toBe('first');
});

test('a removed record is seen until the lag has passed', () => {
  let now = 0;
  const table = new LaggingTable<string>(
    () => 100,
    () => now,
  );
  table.put('a', 'first');
  now = 200;
  table.remove('a');
  expect([table.get('a'), table.findVisible('a')]).toEqual([undefined, 'first']);
  now = 300;
  expect([table.findVisible('a'), table.all(), table.listVisible()]).toEqual([undefined, [], []]);
});

test('with any lags, readers see states in write order and eventually the latest', async () => {
  const step = fc.record({ wait: fc.nat(50), lag: fc.nat(300), write: fc.boolean() });
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 60 }), (steps) => {
      let now = 0;
      let lag = 0;
      const table = new LaggingTable<number>(
        () => lag,
        () => now,
      );
      let written = 0;
      let seen = 0;
      for (const { wait, lag: nextLag, write } of steps) {
        now += wait;
        lag = nextLag;
        if (write) table.put('a', (written += 1));
        const shown = table.findVisible('a') ?? 0;
        expect(shown).toBeGreaterThanOrEqual(seen);
        seen = shown;
      }
      now += 300;
      expect(table.findVisible('a') ?? 0).toBe(written);
    }),
    { seed: 1 },
  );
});
