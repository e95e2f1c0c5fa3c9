import { tagKeys as engines } from '@moult/aws/internal';
import { tagKeys as stacks } from '@moult/cluster-stack/internal';
import { tagKeys as builders } from '@moult/image-builder/internal';
import { expect, test } from 'vitest';

/** The Terraform stack, the image builder and the AWS adapters do not import each other, but must use the same tag keys. */
test.each([
  ['the stack', stacks],
  ['the image builder', builders],
])('%s and the adapters use the same key for every shared tag', (_, keys) => {
  const shared = Object.keys(keys).filter((name) => name in engines) as (keyof typeof engines)[];
  expect(shared.length).toBeGreaterThan(2);
  for (const name of shared) expect((keys as Record<string, string>)[name]).toBe(engines[name]);
});

test('every tag key is valid in the instance metadata', () => {
  for (const key of [...Object.values(stacks), ...Object.values(engines)]) expect(key).toMatch(/^[a-z:-]+$/);
});
