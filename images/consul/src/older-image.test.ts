import { join } from 'node:path';
import { loadDefinition } from '@moult/image-builder';
import { definitionDigest } from '@moult/image-builder/internal';
import { expect, test } from 'vitest';
import { olderImage } from './older-image.js';

const v1 = await loadDefinition(join(import.meta.dirname, '../v1'));
const v2 = await loadDefinition(join(import.meta.dirname, '../v2'));
const targets = v2.definition.sources.flatMap(({ variants }) => variants.map(({ version }) => version));

// Safety rule: commands find images by name and exact version, so an image named v1 would be rolled out as the newest v1.
test.each(targets)('the image that precedes Consul %s does not have the version of a release', (target) => {
  expect(olderImage(v1, target)?.definition.definition.version).toMatch(/^v1-consul-\d+\.\d+\.\d+$/);
});

test.each(targets)(
  'the image that precedes Consul %s has no fallback and can install its source',
  (target) => {
    const older = olderImage(v1, target);
    expect(older?.definition.definition.sources).toEqual([{ name: 'consul', variants: [older?.source] }]);
    const script = older?.definition.contents.get('../recipe/provision/20-consul.sh');
    expect(script?.toString()).toContain(`\n${older?.source.kind ?? 'none'}) `);
  },
);

test.each(targets)('both starting images for Consul %s have the base and the files of v2', (target) => {
  const older = olderImage(v1, target);
  const { base, files } = v2.definition;
  expect(older?.definition.definition).toMatchObject({ base, files });
  expect(older?.fallback.definition).toMatchObject({ base, files });
});

// With a second source, the starting image could get a newer Consul than the target has.
test.each(targets)('the fallback image for Consul %s can have only that version', (target) => {
  expect(olderImage(v1, target)?.fallback.definition).toMatchObject({
    version: `v1-consul-${target}`,
    sources: [{ variants: [{ version: target }] }],
  });
});

test('image v1 is not changed, and an unknown target has no predecessor', () => {
  const digest = definitionDigest(v1);
  olderImage(v1, '1.8.7');
  expect(definitionDigest(v1)).toBe(digest);
  expect(olderImage(v1, '2.1.0')).toBeUndefined();
});
