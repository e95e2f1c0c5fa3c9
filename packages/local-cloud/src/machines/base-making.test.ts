import { expect, test } from 'vitest';
import type { MadeBase, WantedBase } from './base-image.js';
import { baseMaking } from './base-making.js';
import { openEngine } from './engine.js';

/** Creates a fake base image builder that the test completes manually. */
function making(): {
  readonly wanted: WantedBase[];
  readonly finish: (() => void)[];
  readonly base: ReturnType<typeof baseMaking>;
} {
  const wanted: WantedBase[] = [];
  const finish: (() => void)[] = [];
  const make = (_: unknown, one: WantedBase): Promise<MadeBase> => {
    wanted.push(one);
    return new Promise((resolve) =>
      finish.push(() => resolve({ tag: `base:${one.suite}`, description: one.suite })),
    );
  };
  return { wanted, finish, base: baseMaking(openEngine(), 'c1', make) };
}

test('a base image that several machines wait for is built once, and even late callers get progress', async () => {
  const { wanted, finish, base } = making();
  const told: string[] = [];
  const first = base({ suite: 'bookworm', kind: 'plain' }, { tell: (phase) => told.push(`first: ${phase}`) });
  wanted[0]?.tell('extracting');
  const second = base(
    { suite: 'bookworm', kind: 'plain' },
    { tell: (phase) => told.push(`second: ${phase}`) },
  );
  wanted[0]?.tell('installing');
  finish[0]?.();
  expect(await first).toEqual(await second);
  expect(wanted).toHaveLength(1);
  expect(told).toEqual([
    'first: extracting',
    'second: extracting',
    'first: installing',
    'second: installing',
  ]);
});

test('base images of two Debian versions are built in parallel', async () => {
  const { wanted, finish, base } = making();
  const both = [base({ suite: 'bookworm', kind: 'plain' }), base({ suite: 'bullseye', kind: 'plain' })];
  expect(wanted.map(({ suite }) => suite)).toEqual(['bookworm', 'bullseye']);
  for (const one of finish) one();
  expect((await Promise.all(both)).map(({ tag }) => tag)).toEqual(['base:bookworm', 'base:bullseye']);
});
