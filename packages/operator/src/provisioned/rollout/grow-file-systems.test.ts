import { expect, test } from 'vitest';
import { growEach, growthOf } from './grow-file-systems.js';

const gib = 2 ** 30;

test.each([
  ['as large as its volume', [8, 8, 4], 8, null],
  ['on a volume that will be enlarged', [8, 8, 4], 9, { toGiB: 9, isNearlyFull: false }],
  ['full, on a volume that was enlarged by hand', [101, 100, 0], 8, { toGiB: 101, isNearlyFull: true }],
] as const)('the growth of a file system that is %s', (_, [device, size, free], wanted, expected) => {
  const seen = { deviceBytes: device * gib, fileSystemBytes: size * gib, freeBytes: free * gib };
  expect(growthOf(seen, wanted)).toEqual(expected);
});

/**
 * Grows the file systems of kv-1 and kv-2 in a cluster of three. `online` lists the results of successive online attempts; its last entry
 * repeats.
 */
async function grown(online: readonly ('again' | 'done' | 'refused')[], { mayStop = false, down = '' }) {
  const [calls, said, answers] = [[] as string[], [] as string[], [...online]];
  const health = new Map(['kv-1', 'kv-2', 'kv-3'].map((node) => [node, node !== down]));
  const growths = ['kv-1', 'kv-2'].map((node) => ({ node, instance: 'i-1', toGiB: 2, isNearlyFull: true }));
  await growEach(growths, {
    mayStop,
    clock: { sleep: () => Promise.resolve() },
    say: (line) => void said.push(line),
    healthy: () => Promise.resolve(new Map(health)),
    grow: ({ node }, mode) => {
      calls.push(`${node} ${mode}`);
      const kind = mode === 'offline' ? 'done' : (answers.shift() ?? online.at(-1) ?? 'done');
      if (kind !== 'done') return Promise.resolve({ kind, because: 'denied' });
      health.set(node, true);
      return Promise.resolve({ kind, result: {} });
    },
  });
  return { calls, failed: said.filter((line) => line.includes('has not grown')).length };
}

test('growing waits until the instance sees the new size', async () => {
  const calls = ['kv-1 online', 'kv-1 online', 'kv-2 online'];
  expect(await grown(['again', 'done'], {})).toEqual({ calls, failed: 0 });
});

test('on AWS, no service is stopped to grow its file system', async () => {
  expect(await grown(['refused'], {})).toEqual({ calls: ['kv-1 online', 'kv-2 online'], failed: 2 });
});

test('an unhealthy member grows first', async () => {
  const calls = ['kv-2 online', 'kv-2 offline', 'kv-1 online', 'kv-1 offline'];
  expect(await grown(['refused'], { mayStop: true, down: 'kv-2' })).toEqual({ calls, failed: 0 });
});

test('no healthy member is stopped while another one is unhealthy', async () => {
  const calls = ['kv-1 online', 'kv-2 online'];
  expect(await grown(['refused'], { mayStop: true, down: 'kv-3' })).toEqual({ calls, failed: 2 });
});
