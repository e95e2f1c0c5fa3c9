import { join } from 'node:path';
import { definitionDigest, loadDefinition } from '@moult/image-builder';
import { expect, test } from 'vitest';

/**
 * The digests of the frozen image versions. A failure means that a file of such an image was edited, so nodes of the same version would
 * differ. Revert the edit and make it in a new image version, with a new edition of the shared files.
 */
const released: Readonly<Record<string, string>> = {
  v1: 'e2ab87f273f8f4fc974f70b1310df4e351bab9a8650a0509b25d8c97822502ca',
  v2: 'be008f876fbe48b01699cbbe836fe245f5d152fe3f4b328cf54482447a95c261',
  v3: 'b766da289510c70eca21dd58e338525632cbc5254e5044de8e24545d0c58af38',
};

test.each(Object.entries(released))('consul %s has its pinned digest', async (version, digest) => {
  const loaded = await loadDefinition(join(import.meta.dirname, '..', version));
  expect(definitionDigest(loaded)).toBe(digest);
});
