import type { Entry } from '@moult/rolling-upgrade/internal';
import { expect, test } from 'vitest';
import { readEntries } from './run.js';

const entry = (seq: number, fact: Entry['fact']): Entry => ({
  seq,
  id: `e${String(seq)}`,
  at: 0,
  by: 'ada',
  fact,
});
const attached = (seq: number): Entry => entry(seq, { kind: 'runner-attached', epoch: 1 });
const finished = (seq: number): Entry => entry(seq, { kind: 'finished', outcome: 'done', left: [] });

/** Runs `journal --follow` on a fake journal that gains the next list of entries at every poll. */
async function follow(
  growth: readonly (readonly Entry[])[],
  { follow: isFollowed = true, stopsAfter = Infinity } = {},
): Promise<{ readonly received: readonly number[]; readonly pauses: number }> {
  const received: number[] = [];
  const left = [...growth];
  const there = [...(left.shift() ?? [])];
  let pauses = 0;
  const entries = await readEntries(
    { read: (from) => Promise.resolve(there.slice(from)) },
    { follow: isFollowed, onEntry: ({ seq }) => received.push(seq) },
    {
      isStopped: () => pauses >= stopsAfter,
      pause: () => {
        pauses += 1;
        there.push(...(left.shift() ?? []));
        return Promise.resolve();
      },
    },
  );
  expect(entries.map(({ seq }) => seq)).toEqual(received);
  return { received, pauses };
}

test('--follow delivers each new entry once, until the run has finished', async () => {
  const growth = [[attached(0)], [], [attached(1), attached(2)], [finished(3)]];
  expect(await follow(growth)).toEqual({ received: [0, 1, 2, 3], pauses: 3 });
});

test('an interrupt ends --follow, and without it only the existing entries are read', async () => {
  const growth = [[attached(0)], [attached(1)], [attached(2)]];
  expect(await follow(growth, { stopsAfter: 1 })).toEqual({ received: [0, 1], pauses: 1 });
  expect(await follow(growth, { follow: false })).toEqual({ received: [0], pauses: 0 });
});
