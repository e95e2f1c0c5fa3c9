import { tmpdir } from 'node:os';
import { checkDefinition, type ServiceImageRequest } from '@moult/image-builder/internal';
import { expect, test } from 'vitest';
import { images } from '../cluster/index.js';

const request = (changes: Partial<ServiceImageRequest>): ServiceImageRequest => ({
  version: images.defaultVersion,
  settings: {},
  architecture: 'x86_64',
  ...changes,
});
const refusedKeys = (changes: Partial<ServiceImageRequest>): readonly string[] =>
  images.problems(request(changes)).map(({ key }) => key);

test.each([
  ['7.0.37', 'server-7.0.asc', ['7.0.34']],
  ['8.0.23', 'server-8.0.asc', ['8.0.23']],
  ['8.2.11', 'server-8.0.asc', []],
  ['8.3.4', 'server-8.0.asc', []],
])('%s is verified with %s and falls back to %j', async (version, key, fallbacks) => {
  expect(refusedKeys({ version })).toEqual([]);
  const { definition } = await checkDefinition(images.image(request({ version })), {
    file: 'recipe',
    folder: tmpdir(),
  });
  const [source] = definition.sources;
  const url = `https://fastdl.mongodb.org/linux/mongodb-linux-x86_64-debian12-${version}.tgz`;
  expect(source?.release).toMatchObject({
    url,
    fileSignature: { url: `${url}.sig`, keyUrl: `https://pgp.mongodb.com/${key}` },
  });
  expect(source?.variants.map((variant) => variant.version)).toEqual(fallbacks);
});

test.each(['6.0.21', '7.3.4', '8.1.3', '9.1.0', '8.0', '8.0.0-rc1'])('version %s is refused', (version) => {
  expect(refusedKeys({ version })).toEqual(['service.version']);
});

test('9.0 comes from the archive for Debian 13', () => {
  const { base, sources } = images.image(request({ version: '9.0.4' }));
  expect(base.name).toBe('debian-13-amd64-*');
  expect(sources?.[0]?.release?.url).toMatch(/-debian13-9\.0\.4\.tgz$/);
  expect(refusedKeys({ version: '9.0.4', debian: 12 })).toEqual(['image.debian']);
});

test.each([
  ['7.0.37', 'never'],
  ['8.0.38', 'always'],
])('%s sets transparent huge pages to %s', async (version, mode) => {
  const { definition, contents } = await checkDefinition(images.image(request({ version })), {
    file: 'recipe',
    folder: tmpdir(),
  });
  const file = definition.files.find(({ to }) => to === '/usr/lib/moult/kernel.conf');
  expect(String(contents.get(file?.from ?? ''))).toContain(`transparent_hugepage/enabled = ${mode}`);
});

test('arm64 is refused', () => {
  expect(refusedKeys({ architecture: 'arm64' })).toEqual(['image.architecture']);
});

test('options in camel case are accepted', () => {
  const settings = {
    'storage.wiredTiger.engineConfig.cacheSizeGB': 2,
    'net.tls.disabledProtocols': 'TLS1_2',
  };
  expect(refusedKeys({ settings })).toEqual([]);
});

test.each([
  ['replication.replSetName', 'other'],
  ['net.bindIpAll', true],
  ['storage.dbPath', '/tmp'],
  ['net.tls.allowInvalidCertificates', true],
  ['security.authorization', 'disabled'],
  ['setParameter.enableLocalhostAuthBypass', false],
  ['processManagement.fork', true],
  ['net.tls', { mode: 'disabled' }],
  ['security', 'none'],
])('the setting %s is refused', (name, value) => {
  expect(refusedKeys({ settings: { [name]: value } })).toEqual([`service.settings.${name}`]);
});
