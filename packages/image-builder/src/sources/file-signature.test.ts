import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { sha256 } from '../definition/contents.js';
import { definitionSchema } from '../definition/definition.js';
import { withServiceVersion } from '../definition/service-version.js';
import { lockName, readLock } from '../definition/source-lock.js';
import { obtainAll } from '../steps/obtain-all.js';
import { signedArchive } from '../testing/signed-archive.js';
import { newPublisher, serveFolder } from '../testing/publisher.js';

const { content, key, fingerprint, signature } = signedArchive;
const archive = 'tool-2.1.0.tgz';
const published = {
  [archive]: content,
  [`${archive}.sha256`]: `${sha256(content)}  ${archive}\n`,
  [`${archive}.sig`]: signature,
  'key.asc': key,
};

const url = `https://releases.example/${archive}`;
const fileSignature = { url: `${url}.sig`, keyUrl: 'https://releases.example/key.asc', fingerprint };
const definition = definitionSchema.parse({
  name: 'tool',
  version: 'v1',
  base: { name: 'base', owners: ['self'] },
  sources: [
    {
      name: 'tool',
      release: { version: '2.1.0', url, checksums: `${url}.sha256`, fileSignature },
      variants: [],
    },
  ],
  tests: [{ script: 'test.sh' }],
});

/** Serves the release on loopback, with some files replaced. */
async function publisherWith(replaced: Readonly<Record<string, Buffer | string>>) {
  const served = await serveFolder({ ...published, ...replaced });
  const folder = mkdtempSync(join(tmpdir(), 'file-signature-'));
  onTestFinished(async () => {
    await served[Symbol.asyncDispose]();
    rmSync(folder, { recursive: true });
  });
  const local = JSON.stringify(definition).replaceAll('https://releases.example', served.url);
  const obtain = async () =>
    obtainAll(
      {
        definition: JSON.parse(local) as typeof definition,
        contents: new Map(),
        lock: await readLock(folder),
      },
      { cacheDir: join(folder, 'cache'), environment: {}, watch: () => undefined },
    );
  return { served, folder, obtain };
}

test('a file that GnuPG signed is accepted and locked, and then needs no network', async () => {
  const { served, folder, obtain } = await publisherWith({});
  expect(await obtain()).toMatchObject([{ content, passedOver: [] }]);
  expect(Object.values((await readLock(folder)).files)[0]?.accordingTo).toContain(fingerprint);
  served.files.clear();
  expect(await obtain()).toMatchObject([{ content }]);
});

const other = newPublisher();
const packets = (armoured: string): Buffer => Buffer.from(/\n\n([^=-]+)/.exec(armoured)?.[1] ?? '', 'base64');
/** The first byte of a packet holds its tag; 0xb9 is a public subkey. */
const otherSubkey = Buffer.concat([Buffer.from([0xb9]), packets(other.key).subarray(1)]);
const forged = { [`${archive}.sig`]: other.sign(content) };

test.each([
  [
    'a changed file with its checksum',
    { [archive]: 'x', [`${archive}.sha256`]: `${sha256('x')}  ${archive}` },
  ],
  ['a signature that is not OpenPGP', { [`${archive}.sig`]: 'not found' }],
  ['a signature by another key', forged],
  ['another key with its signature', { ...forged, 'key.asc': other.key }],
  ['a subkey added after the key', { ...forged, 'key.asc': Buffer.concat([packets(key), otherSubkey]) }],
  ['a subkey added before the key', { ...forged, 'key.asc': Buffer.concat([otherSubkey, packets(key)]) }],
])('%s is refused, also once the file is cached, and nothing is locked', async (_what, replaced) => {
  const { folder, obtain } = await publisherWith(replaced);
  await expect(obtain()).rejects.toThrow('release.fileSignature');
  await expect(obtain()).rejects.toThrow('release.fileSignature');
  expect(existsSync(join(folder, lockName))).toBe(false);
});

test.each([404, 503])('a file whose signature gets the status %i is not used', async (status) => {
  const { served, obtain } = await publisherWith({});
  served.files.set(`${archive}.sig`, status);
  await expect(obtain()).rejects.toThrow(String(status));
});

test('another version of the service keeps the signature check', () => {
  const { sources } = withServiceVersion({ definition, contents: new Map() }, '2.1.1').definition;
  expect(sources[0]?.release?.fileSignature).toEqual({
    ...fileSignature,
    url: 'https://releases.example/tool-2.1.1.tgz.sig',
  });
});

test('a bare checksum and a KEYS file with several keys are accepted, as Apache publishes them', async () => {
  const keys = `pub rsa4096\n${newPublisher().key}\npub rsa4096\n${key}`;
  const { obtain } = await publisherWith({ 'key.asc': keys, [`${archive}.sha256`]: `${sha256(content)}\n` });
  expect(await obtain()).toMatchObject([{ content }]);
});
