import { join } from 'node:path';
import { definitionDigest, loadDefinition } from '@moult/image-builder';
import { expect, test } from 'vitest';

/**
 * The digests of the frozen image versions. A failure means that a file of such an image was edited, so nodes of the same version would
 * differ. Revert the edit and make it in a new image version, with a new edition of the shared files.
 */
const released: Readonly<Record<string, string>> = {
  v1: '03fbc29a08096398e7e538efc8cc9e123abb6a68bf49db9c2d77eb1684d57ee3',
  v2: 'fba125fe9cecc5c7e0af0248133848786a2493bb2f2d91156c0877b4d890b435',
  v3: 'e78236e6fa0d42ed33a342aef3fec06deab51f708a8f9560d1609301406dcddc',
};

test.each(Object.entries(released))('consul %s has its pinned digest', async (version, digest) => {
  const loaded = await loadDefinition(join(import.meta.dirname, '..', version));
  expect(definitionDigest(loaded)).toBe(digest);
});
