import { mkdir, mkdtemp, rm, symlink, truncate, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { ImageDefinitionInput } from './definition.js';
import { contentDigest, definitionDigest } from './digest.js';
import { checkDefinition, loadDefinition } from './load.js';

let folder: string;
const minimal: ImageDefinitionInput = {
  name: 'demo',
  version: 'v1',
  base: { name: 'debian-12-*', owners: ['amazon'] },
  tests: [{ script: 'test.sh' }],
};

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'definition-'));
  await writeFile(join(folder, 'test.sh'), 'true\n');
  await writeFile(join(folder, 'setup.sh'), 'true\n');
});
afterAll(() => rm(folder, { recursive: true, force: true }));

const check = (input: unknown, parameters = {}) =>
  checkDefinition(input, { file: 'image.ts', folder, parameters });

test.each([
  [{ ...minimal, name: 'Demo' }, /^image\.ts: name: must be 1 to 32 lower-case/],
  [{ ...minimal, tests: [] }, /^image\.ts: tests: an image without a test is not published/],
  [
    { ...minimal, provision: [{ script: '/etc/passwd' }] },
    /^image\.ts: provision\[0\]\.script: must be relative/,
  ],
  [{ ...minimal, files: [{ from: 'test.sh', to: 'etc/x' }] }, /^image\.ts: files\[0\]\.to: must be absolute/],
  [{ ...minimal, provison: [] }, /^image\.ts: image: Unrecognized key: "provison"/],
  [
    { ...minimal, provision: [{ script: 'gone.sh' }] },
    /^image\.ts: provision\[0\]\.script: gone\.sh cannot be read/,
  ],
  [
    {
      ...minimal,
      sources: [
        { name: 'x', variants: [{ kind: 'url', version: '1', url: 'https://a.example/x', sha256: 'abc' }] },
      ],
    },
    /^image\.ts: sources\[0\]\.variants\[0\]\.sha256: must be 64 hexadecimal digits/,
  ],
  [
    {
      ...minimal,
      sources: [
        {
          name: 'x',
          variants: [{ kind: 'url', version: '1', url: 'ftp://a.example/x', sha256: 'a'.repeat(64) }],
        },
      ],
    },
    /^image\.ts: sources\[0\]\.variants\[0\]\.url: /,
  ],
])('a malformed definition is refused with its file and field (%#)', async (input, message) => {
  await expect(check(input)).rejects.toMatchObject({ name: 'BuildRefused', kind: 'definition' });
  await expect(check(input)).rejects.toThrow(message);
});

test('an unknown parameter is refused with the known ones', async () => {
  const input = { ...minimal, parameters: { SIZE: '1' } };
  await expect(check(input, { COLOR: 'red' })).rejects.toThrow('there is no parameter COLOR; it has: SIZE.');
});

test('a folder without image.ts and a file without a definition are reported by name', async () => {
  await expect(loadDefinition(folder)).rejects.toThrow(`${folder}: there is no image.ts in it.`);
  const broken = await mkdtemp(join(folder, 'broken-'));
  await writeFile(join(broken, 'image.js'), 'export const picture = {};\n');
  await expect(loadDefinition(broken)).rejects.toThrow('it exports nothing named "image".');
});

test('a file that cannot be read is refused with the reason, and one that is too long before it is read', async () => {
  const own = await mkdtemp(join(folder, 'long-'));
  await symlink('loop', join(own, 'loop'));
  await mkdir(join(own, 'a folder'));
  const limit = 512 * 1024 * 1024;
  // Sparse files use no disk space. Reading them before the size check would need gigabytes of memory.
  for (let at = 0; at < 9; at += 1)
    await writeFile(join(own, `${at}`), '').then(() => truncate(join(own, `${at}`), limit));
  await writeFile(join(own, 'long'), '').then(() => truncate(join(own, 'long'), limit + 1));
  const refusal = async (...names: string[]): Promise<string> => {
    const files = names.map((from) => ({ from, to: `/srv/${from}` }));
    const place = { file: 'image.ts', folder: own };
    return checkDefinition({ ...minimal, tests: [{ script: '../test.sh' }], files }, place).then(
      () => 'read',
      (error: unknown) => String(error),
    );
  };
  expect(await refusal('none')).toMatch(/image\.ts: files\[0\]\.from: none cannot be read: .*no such file/);
  expect(await refusal('loop')).toMatch(/loop cannot be read: .*too many symbolic links/);
  expect(await refusal('a folder')).toContain('a folder cannot be read: it is not a regular file.');
  expect(await refusal('long')).toContain('long cannot be read: it is longer than 512 MiB.');
  expect(await refusal(...Array.from({ length: 9 }, (_, at) => `${at}`))).toContain(
    'longer than 4 GiB together',
  );
});

test('an unreadable image.ts is not reported as missing', async () => {
  const looped = await mkdtemp(join(folder, 'looped-'));
  await symlink('image.ts', join(looped, 'image.ts'));
  await expect(loadDefinition(looped)).rejects.toThrow(
    /image\.ts: it cannot be read: .*too many symbolic links/,
  );
  const long = await mkdtemp(join(folder, 'long-'));
  await writeFile(join(long, 'image.ts'), '');
  await truncate(join(long, 'image.ts'), 16 * 1024 * 1024 + 1);
  await expect(loadDefinition(long)).rejects.toThrow('image.ts: it cannot be read: it is longer than 16 MiB');
});

test('the digest changes with any byte of any file, any setting and any parameter, and with nothing else', async () => {
  const input = { ...minimal, provision: [{ script: 'setup.sh' }], parameters: { SIZE: '1' } };
  const before = definitionDigest(await check(input));
  expect(definitionDigest(await check({ ...Object.fromEntries(Object.entries(input).reverse()) }))).toBe(
    before,
  );
  expect(definitionDigest(await check({ ...input, user: 'root' }))).not.toBe(before);
  expect(definitionDigest(await check(input, { SIZE: '2' }))).not.toBe(before);
  await writeFile(join(folder, 'setup.sh'), 'true \n');
  expect(definitionDigest(await check(input))).not.toBe(before);
});

test('the digest changes with the mode and the owner of a file, and with where it goes', async () => {
  const digestOf = async (file: object): Promise<string> =>
    definitionDigest(await check({ ...minimal, files: [{ from: 'test.sh', to: '/opt/x', ...file }] }));
  const before = await digestOf({});
  expect(await digestOf({ mode: 0o644, owner: 'root:root' })).toBe(before);
  expect(await digestOf({ mode: 0o600 })).not.toBe(before);
  expect(await digestOf({ owner: 'root:admin' })).not.toBe(before);
  expect(await digestOf({ to: '/opt/y' })).not.toBe(before);
});

// If the digest omitted these inputs, a build would reuse an image with an outdated base or a different binary.
test("the digest of an image also covers the base image, the source files and the builder's scripts", async () => {
  const loaded = await check(minimal);
  const made = { base: { imageId: 'ami-1' }, sources: [{ sha256: 'a' }], recipe: 'clean' };
  const before = contentDigest(loaded, made);
  expect(contentDigest(loaded, { ...made })).toBe(before);
  expect(contentDigest(loaded, { ...made, base: { imageId: 'ami-2' } })).not.toBe(before);
  expect(contentDigest(loaded, { ...made, sources: [{ sha256: 'b' }] })).not.toBe(before);
  expect(contentDigest(loaded, { ...made, recipe: 'clean more' })).not.toBe(before);
  expect(contentDigest(await check({ ...minimal, user: 'root' }), made)).not.toBe(before);
});

test('saving scripts on Windows does not change the digest, but every byte of other files counts', async () => {
  const saved = { ...minimal, tests: [{ script: 'saved.sh' }], files: [{ from: 'page.html', to: '/srv/a' }] };
  const digestOf = async (script: string, page: string): Promise<string> => {
    await writeFile(join(folder, 'saved.sh'), script);
    await writeFile(join(folder, 'page.html'), page);
    return definitionDigest(await check(saved));
  };
  const clean = await digestOf('#!/bin/sh\ntrue\n', '<p>\n');
  expect(await digestOf('\ufeff#!/bin/sh\r\ntrue\r\n', '<p>\n')).toBe(clean);
  expect(await digestOf('#!/bin/sh\ntrue\n', '<p>\r\n')).not.toBe(clean);
});

test('an image.ts in UTF-16 is read', async () => {
  const own = await mkdtemp(join(folder, 'utf-16-'));
  await writeFile(join(own, 'test.sh'), 'true\n');
  await writeFile(
    join(own, 'image.ts'),
    `\ufeffexport const image = ${JSON.stringify(minimal)};\r\n`,
    'utf16le',
  );
  expect((await loadDefinition(own)).definition.name).toBe('demo');
});
