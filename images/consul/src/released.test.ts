import { join } from 'node:path';
import { definitionDigest, loadDefinition } from '@moult/image-builder';
import { expect, test } from 'vitest';

/**
 * What the released versions are, to the byte. Red here means that a file of a released image was edited: nodes of the same
 * version would then differ. Take the edit back and make it in a new version (and a new edition of what is shared).
 *
 * Nothing is released yet: until the first release of this workspace v1 and v2 may be changed in place, and their pins here
 * with them, in the same commit.
 */
const released: Readonly<Record<string, string>> = {
  v1: '03fbc29a08096398e7e538efc8cc9e123abb6a68bf49db9c2d77eb1684d57ee3',
  v2: 'fba125fe9cecc5c7e0af0248133848786a2493bb2f2d91156c0877b4d890b435',
  v3: 'e78236e6fa0d42ed33a342aef3fec06deab51f708a8f9560d1609301406dcddc',
};

test.each(Object.entries(released))('consul %s is what was released', async (version, digest) => {
  const loaded = await loadDefinition(join(import.meta.dirname, '..', version));
  expect(definitionDigest(loaded)).toBe(digest);
});
