import { join } from 'node:path';
import { loadDefinition } from '@moult/image-builder';
import { definitionDigest } from '@moult/image-builder/internal';
import { expect, test } from 'vitest';

/**
 * The digests of the frozen image versions. A failure means that a file of such an image was edited, so nodes of the same version would
 * differ. Until that version is published, update its digest here.
 */
const released: Readonly<Record<string, string>> = {
  v1: '0fdc880cff39d43b0afba6caa1e9a8bc211f3d4ce24fe338b657f5e94d5aa93b',
  v2: 'f9cdd1f9d6f71d3886567a8cd7fed3365bf12717fb683ad69f659a3e0203b48a',
  v3: 'b453c22362a39f6380a15bba61cf417a1ae65ae4980b4c46791c03856d4a580a',
};

test.each(Object.entries(released))('consul %s has its pinned digest', async (version, digest) => {
  const loaded = await loadDefinition(join(import.meta.dirname, '..', version));
  expect(definitionDigest(loaded)).toBe(digest);
});
