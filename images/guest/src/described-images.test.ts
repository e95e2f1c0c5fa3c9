import { checkDefinition } from '@moult/image-builder/internal';
import { expect, test } from 'vitest';
import { describedImages } from '../described/index.js';

const sha256 = 'a'.repeat(64);
const download = {
  url: 'https://example.com/{version}.tgz',
  checksums: 'https://example.com/{version}.sha512',
};
const versions = {
  '1.9.0': { debian: 12, package: 'ledger=1:1.9.0-2/all', sha256 },
  '2.0.0': { maven: `# jars\n${sha256}  org.example:ledger:2.0.0\n`, sha256 },
  '2.0.1': { url: 'https://example.com/pinned.tgz', sha256: sha256.toUpperCase() },
};

function imagesOf(changes: object = {}, isOwn = true) {
  const create = {
    defaultVersion: '2.0.1',
    versions,
    ports: { peers: [7001] },
    install: 'true',
    start: 'exec ledger',
    ...changes,
  };
  return describedImages({ name: 'ledger', openFile: 'books.db', isOwn, create });
}

const request = (changes: object = {}) => ({
  version: '2.0.1',
  architecture: 'x86_64' as const,
  settings: {},
  ...changes,
});

test('the texts by which a log is read are not part of an image, so they replace no node', () => {
  const withLog = imagesOf({ log: { ready: 'ledger is ready', damagedData: ['bad checksum'] } });
  expect(withLog.recordRecipe?.('2.0.1')).toHaveProperty(['create.start']);
  expect(withLog.recordRecipe?.('2.0.1')).toEqual(imagesOf().recordRecipe?.('2.0.1'));
});

test('a pinned version has its own file and Debian release', () => {
  expect(imagesOf().image(request({ version: '1.9.0' }))).toMatchObject({
    base: { name: 'debian-12-amd64-*' },
    sources: [
      {
        name: 'ledger',
        variants: [
          {
            kind: 'debian',
            suite: 'bookworm',
            package: 'ledger',
            packageVersion: '1:1.9.0-2',
            architecture: 'all',
          },
        ],
      },
    ],
  });
});

test("the publisher's file comes first, with fallbacks of the same series, unless a URL is pinned", () => {
  const sourceOf = (version: string) => imagesOf({ download }).image(request({ version })).sources?.[0];
  expect(sourceOf('2.0.5')).toMatchObject({
    release: { url: 'https://example.com/2.0.5.tgz', checksums: 'https://example.com/2.0.5.sha512' },
    variants: [{ kind: 'maven', artifacts: { 'org.example:ledger:2.0.0': sha256 } }, { kind: 'url' }],
  });
  expect(sourceOf('2.0.1')).toEqual({
    name: 'ledger',
    variants: [{ kind: 'url', version: '2.0.1', url: 'https://example.com/pinned.tgz', sha256 }],
  });
});

test('the image has the scripts and the settings as files', async () => {
  const image = imagesOf({ start: 'cat "$MOULT_SETTINGS"' }).image(
    request({ settings: { b: 1, a: "it's" } }),
  );
  const { definition, contents } = await checkDefinition(image, { file: 'test', folder: '.' });
  const read = (path: string) =>
    contents.get(definition.files.find(({ to }) => to === path)?.from ?? '')?.toString();
  expect(read('/usr/lib/moult/scripts/create.start')).toBe('cat "$MOULT_SETTINGS"');
  expect(read('/usr/lib/moult/settings.json')).toBe(`{"a":"it's","b":1}\n`);
});

test('the files of a description are executable on the image, and are part of its recipe', () => {
  const images = imagesOf({ files: { 'client.py': 'import ssl' } });
  const { files = [], generated = {} } = images.image(request());
  const file = files.find(({ to }) => to === '/usr/lib/moult/files/client.py');
  expect([generated[file?.from ?? ''], file?.mode]).toEqual(['import ssl', 0o755]);
  expect(images.recordRecipe?.('2.0.1')).toMatchObject({ 'files.client.py': 'import ssl' });
});

test('the unit has a stop signal only if the description names one', () => {
  const readDropIn = (changes: object) =>
    imagesOf(changes).image(request()).generated?.[
      'generated/etc/systemd/system/ledger.service.d/description.conf'
    ];
  expect(readDropIn({})).toMatch(/\nTimeoutStopSec=5m\n$/);
  expect(readDropIn({ stopSignal: 'SIGUSR2' })).toMatch(/\nTimeoutStopSec=5m\nKillSignal=SIGUSR2\n$/);
});

test.each([
  ['service.version', { version: '2.0.2' }],
  ['image.architecture', { architecture: 'arm64' }],
  ['image.debian', { debian: 11 }],
  ['nodes', { nodes: 16 }],
  ['authentication', { authentication: false }],
  ['service.settings', { settings: { cache: 1 } }],
])('a wrong %s is refused', (key, changes) => {
  expect(imagesOf().problems(request(changes))).toMatchObject([{ key }]);
});

test('a reserved setting is refused', () => {
  const images = imagesOf({ configure: 'cat $MOULT_SETTINGS', reservedSettings: ['tls.*'] });
  const settings = { 'tls.mode': 'off', cacheSize: 1 };
  expect(images.problems(request({ settings }))).toMatchObject([{ key: 'service.settings.tls.mode' }]);
});

test('a recorded recipe builds its image after the description has dropped that version', () => {
  const recipe = imagesOf().recordRecipe?.('1.9.0');
  const edited = imagesOf({ versions: { '2.0.1': versions['2.0.1'] }, start: 'exec other' });
  const old = request({ version: '1.9.0', recipe });
  expect(edited.problems(old)).toEqual([]);
  expect(edited.image(old)).toEqual(imagesOf().image(request({ version: '1.9.0' })));
});

test("a recipe changes with its own version's inputs only, and a shipped one is not recorded", () => {
  const recipe = imagesOf().recordRecipe?.('2.0.1');
  expect(imagesOf({ versions: { '2.0.1': versions['2.0.1'] } }).recordRecipe?.('2.0.1')).toEqual(recipe);
  expect(imagesOf({ configure: 'true' }).recordRecipe?.('2.0.1')).not.toEqual(recipe);
  expect(recipe).toMatchObject({ peerPorts: '7001', certificates: 'no', rejoin: 'no' });
  expect(imagesOf({}, false)).not.toHaveProperty('recordRecipe');
});

test.each([
  [{}, {}, false],
  [{ usesNodeRole: false }, {}, true],
  [{ usesNodeRole: false }, { usesNodeRole: true }, false],
])(
  "with the description %j and the definition %j, the node's role is denied: %s",
  (create, keys, isDenied) => {
    const { files = [] } = imagesOf(create).image(request(keys));
    expect(files.some(({ to }) => to.endsWith('/ledger.service.d/deny-role.conf'))).toBe(isDenied);
  },
);

test("a description that does not mention the node's role keeps its recorded recipe", () => {
  expect(imagesOf().recordRecipe?.('2.0.1')).not.toHaveProperty('nodeRole');
});

test('only a description with applications has their scripts, and names its shared secret', () => {
  const login = { password: 'APP_PASSWORD' };
  expect(imagesOf({ login }).recordRecipe?.('2.0.1')).toEqual(imagesOf().recordRecipe?.('2.0.1'));
  const applications = { issue: 'add', revoke: 'remove', list: 'show' };
  expect(imagesOf({ login, applications }).recordRecipe?.('2.0.1')).toMatchObject({
    node: expect.stringContaining("shared_secret='APP_PASSWORD'") as unknown,
    'create.applications.issue': 'add',
    'create.applications.revoke': 'remove',
    'create.applications.list': 'show',
  });
});
