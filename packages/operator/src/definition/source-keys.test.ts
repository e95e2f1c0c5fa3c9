import { expect, test } from 'vitest';
import { resolved } from '../testing/definitions.js';
import { nameSourceKeys } from './source-keys.js';

const url = 'https://example.com/kv.tgz';
const variant = { kind: 'url', version: '1.2.0', url, sha256: 'a'.repeat(64) } as const;
const base = resolved('1', { service: { name: 'kv', version: '1.2.3', settings: {} } });
const definitions = {
  'built-in': base,
  described: { ...base, image: { ...base.image, recipe: {} } },
  mirrored: { ...base, service: { ...base.service, source: { url, sha256: variant.sha256 } } },
};

test.each([
  ['built-in', 'release', 'service.version'],
  ['built-in', 'archive', 'service.version'],
  ['built-in', 'variants[0]', undefined],
  ['mirrored', 'variants[0]', 'service.source'],
  ['mirrored', 'variants[0].sha256', 'service.source.sha256'],
  ['described', 'variants[0]', 'create.versions.1.2.0 in kv.moult.yaml'],
  ['described', 'release', 'create.download in kv.moult.yaml'],
  ['described', 'release.fileSignature', 'create.download.signature in kv.moult.yaml'],
] as const)('for a %s service, the field %s is the key %s', (kind, field, key) => {
  const { nameKey } = nameSourceKeys(definitions[kind], 'The image of kv');
  expect(nameKey(field, field.startsWith('variants') ? variant : undefined)).toBe(key);
});
