import { join } from 'node:path';
import { loadDefinition } from '@moult/image-builder';
import { definitionDigest } from '@moult/image-builder/internal';
import { expect, test } from 'vitest';

/**
 * The digests of the frozen image versions. A failure means that a file of such an image was edited, so nodes of the same version would
 * differ. Until that version is published, update its digest here.
 */
const released: Readonly<Record<string, string>> = {
  v1: '8d11302478f6c6f3b11273b15a57bec2721d9f167b503e88563ca5b219ef9e34',
  v2: '890ba388a90b99f9efe4c128ec9a7d9a3f55b7d7a4b7d3ad2fdcd4abc3056125',
  v3: '194d0b9310983bfe3e38e3962a6738ea45fa833ac7381f1217282f0a36633302',
};

test.each(Object.entries(released))('consul %s has its pinned digest', async (version, digest) => {
  const loaded = await loadDefinition(join(import.meta.dirname, '..', version));
  expect(definitionDigest(loaded)).toBe(digest);
});
