import { join } from 'node:path';
import { definitionDigest, loadDefinition } from '@moult/image-builder';
import { expect, test } from 'vitest';

/**
 * The digests of the frozen image versions. A failure means that a file of such an image was edited, so nodes of the same version would
 * differ. Revert the edit and make it in a new image version, with a new edition of the shared files.
 */
const released: Readonly<Record<string, string>> = {
  v1: '6d26f90c4e13c12bf515c8839b4abeb976c133ca6329657efa2c8b4d153eb74e',
  v2: 'f614f11a61bc586850434aa976e53272930071a2cfe5e827e18d32e96d202f39',
  v3: '0aaf8e3c2db82cee46b43b94563ec640518bb9a14a4f6291e8bd3d3302d04395',
};

test.each(Object.entries(released))('consul %s has its pinned digest', async (version, digest) => {
  const loaded = await loadDefinition(join(import.meta.dirname, '..', version));
  expect(definitionDigest(loaded)).toBe(digest);
});
