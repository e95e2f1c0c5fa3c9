import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { loadDefinition } from '@moult/image-builder';
import { expect, test } from 'vitest';
import { consulImage } from '../recipe/consul-image.js';
import { hashicorpRelease } from '../recipe/hashicorp-release.js';

/** https://www.hashicorp.com/security */
const fingerprint = 'c874011f0ab405110d02105534365d9472d7468f';

test('downloads are verified with the key that HashiCorp publishes', () => {
  const { signature } = hashicorpRelease('consul', '2.1.0+ent');
  const [, armoured = ''] = (signature?.key ?? '').split('\n\n');
  const packets = Buffer.from(armoured, 'base64');
  // The first packet is the primary key. The fingerprint is the SHA-1 of that packet with its header (RFC 4880, 12.2).
  const primary = packets.subarray(0, 3 + packets.readUInt16BE(1));
  expect(createHash('sha1').update(primary).digest('hex')).toBe(fingerprint);
});

test('the download URLs follow HashiCorp’s layout', () => {
  const at = 'https://releases.hashicorp.com/consul/2.1.0+ent/consul_2.1.0+ent';
  expect(hashicorpRelease('consul', '2.1.0+ent')).toMatchObject({
    version: '2.1.0+ent',
    url: `${at}_linux_amd64.zip`,
    checksums: `${at}_SHA256SUMS`,
    signature: { url: `${at}_SHA256SUMS.sig` },
  });
});

test('a version may be given as its Git tag', () => {
  expect(hashicorpRelease('consul', 'v2.1.0')).toEqual(hashicorpRelease('consul', '2.1.0'));
});

test('image v3 is locked to the archive of the Consul that it names', async () => {
  const { definition, lock } = await loadDefinition(join(import.meta.dirname, '../v3'));
  const [source] = definition.sources;
  expect(Object.keys(lock?.files ?? {})).toContain(source?.release?.url);
  expect(source?.variants).toMatchObject([{ kind: 'debian', version: '1.8.7' }]);
  expect(await readFile(join(import.meta.dirname, '../v3/image.ts'), 'utf8')).toContain(
    source?.release?.version,
  );
});

test('Consul Enterprise has no fallback', () => {
  const variantsOf = (consul: string): number | undefined =>
    consulImage({ version: 'v3', base: 'debian-12-amd64-*', consul }).sources?.[0]?.variants.length;
  expect([variantsOf('2.1.0'), variantsOf('2.1.0+ent')]).toEqual([1, 0]);
});
