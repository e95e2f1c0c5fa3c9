import { expect, test } from 'vitest';
import type { LeftoverKind } from './leftovers.js';
import { Settled, settleMs } from './settled.js';

const buildResource = (kind: LeftoverKind, id: string) => ({ kind, id, tags: {} });

// Safety rule: a tag update that is not yet visible must not cause the deletion of a published image.
test('an image and its snapshot are each removed only after their status has been stable for a while', () => {
  const settled = new Settled();
  for (const kind of ['image', 'snapshot'] as const) {
    expect(settled.has(buildResource(kind, kind), 1000)).toBe(false);
    expect(settled.has(buildResource(kind, kind), 1000 + settleMs - 1)).toBe(false);
    expect(settled.has(buildResource(kind, kind), 1000 + settleMs)).toBe(true);
  }
  expect(settled.has(buildResource('image', 'another'), 1000 + settleMs)).toBe(false);
});

test('other resources are removed immediately', () => {
  expect(new Settled().has(buildResource('instance', 'i-1'), 0)).toBe(true);
});
