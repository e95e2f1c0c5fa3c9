// @module-tag programs
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { sha256 } from '../definition/contents.js';
import type { SourceVariant } from '../definition/source.js';
import { serveFolder, type ServedFolder } from '../testing/publisher.js';
import { reason } from './fetch-debian.js';
import { obtain } from './obtain.js';
import { partName } from './part.js';

let cacheDir: string;
let bin: string;
let mirror: ServedFolder;
let snapshot: ServedFolder;
beforeEach(async () => {
  mirror = await serveFolder({});
  snapshot = await serveFolder({});
  cacheDir = await mkdtemp(join(tmpdir(), 'debian-'));
  bin = await mkdtemp(join(tmpdir(), 'bin-'));
});
afterEach(async () => {
  await mirror[Symbol.asyncDispose]();
  await snapshot[Symbol.asyncDispose]();
  vi.unstubAllEnvs();
  for (const folder of [cacheDir, bin]) await rm(folder, { recursive: true, force: true });
});

const variant: SourceVariant = {
  kind: 'debian',
  version: '1.8.7',
  suite: 'bullseye',
  package: 'tool',
  packageVersion: '1.8.7-1',
  architecture: 'amd64',
  sha256: sha256('the package'),
};

/** Installs a fake apt-get that fails as if there were no network. The real one would be slow to fail. */
async function aptWithoutNetwork(): Promise<void> {
  const script =
    '#!/bin/sh\ncase "$*" in *update*) exit 0 ;; esac\necho "E: Unable to locate package tool" >&2\nexit 100\n';
  await writeFile(join(bin, 'apt-get'), script, { mode: 0o755 });
  vi.stubEnv('PATH', `${bin}:${process.env['PATH'] ?? ''}`);
}

const offline = (changes: object = {}, mirrorUrl = `${mirror.url}/debian/`): ReturnType<typeof obtain> =>
  obtain(
    { name: 'demo', version: 'v1', sources: [{ name: 'tool', variants: [{ ...variant, ...changes }] }] },
    0,
    {
      cacheDir,
      environment: { MOULT_DEBIAN_MIRROR: mirrorUrl, MOULT_DEBIAN_SNAPSHOT: snapshot.url },
    },
  );

test('without a network a package comes from the cache of verified downloads', async () => {
  await aptWithoutNetwork();
  await writeFile(join(cacheDir, variant.sha256), 'the package');
  expect(await offline()).toMatchObject({ content: Buffer.from('the package'), variant, passedOver: [] });
});

test("without a network or cache the package is unreachable, with apt's error and no leftover files", async () => {
  await aptWithoutNetwork();
  await expect(offline()).rejects.toThrow(
    /^image\.ts of demo v1: sources\[0\]: "tool" is unreachable: variants\[0\]: apt cannot get tool 1\.8\.7-1 \(E: Unable to locate package tool\)(, and \S+ answers 404){2}\.$/,
  );
  expect(await readdir(cacheDir)).toEqual([]);
});

test("the real apt's cause is quoted if a mirror's index does not match its release", async () => {
  const release = `Suite: bullseye\nDate: Sat, 01 Jan 2022 00:00:00 UTC\nSHA256:\n ${sha256('other')} 5 main/binary-amd64/Packages\n`;
  mirror.files.set('debian/dists/bullseye/Release', release);
  mirror.files.set('debian/dists/bullseye/main/binary-amd64/Packages', 'Package: tool\n');
  await expect(offline()).rejects.toThrow(
    /\(E: Failed to fetch \S+ (File has unexpected size|Hash Sum mismatch)/,
  );
});

test('a mirror that apt only warns of is quoted before the error that follows from it', async () => {
  await aptWithoutNetwork();
  const update =
    'echo "W: Failed to fetch InRelease  Connection refused" >&2; echo "W: Some index files failed" >&2';
  const script = `#!/bin/sh\ncase "$*" in *update*) ${update} ;; *) echo "E: No tool" >&2; exit 100 ;; esac\n`;
  await writeFile(join(bin, 'apt-get'), script);
  await expect(offline()).rejects.toThrow('(W: Failed to fetch InRelease Connection refused; E: No tool)');
});

const listing = 'mr/binary/tool/1.8.7-1/binfiles';

function publishSnapshot(architecture: string, content: string): void {
  const result = [
    { architecture: 'arm64', hash: 'aa' },
    { architecture, hash: 'bb' },
  ];
  snapshot.files.set(listing, JSON.stringify({ result })).set('file/bb', content);
}

test('a package that the mirror has dropped comes from the snapshot archive', async () => {
  await aptWithoutNetwork();
  publishSnapshot('amd64', 'the package');
  expect((await offline()).content.toString()).toBe('the package');
});

test('a host without apt-get uses the snapshot archive, and verifies its answers', async () => {
  vi.stubEnv('PATH', bin);
  snapshot.files.set(listing, '<html>');
  await expect(offline()).rejects.toThrow('is not a list of package files');
  publishSnapshot('all', 'another package');
  await expect(offline()).rejects.toThrow('the definition pins');
  publishSnapshot('all', 'the package');
  expect((await offline()).content.toString()).toBe('the package');
});

test.each([
  ['debian/pool/main/t/tool/tool_1.8.7-1_amd64.deb', {}],
  ['debian/pool/main/t/tool/tool_1.8.7-1_all.deb', {}],
  ['debian/pool/main/libk/libkit/tool_1.8.7-1_amd64.deb', { sourcePackage: 'libkit' }],
  ['debian/pool/main/t/tool/tool_1.8.7-1%2Bb4_amd64.deb', { packageVersion: '2:1.8.7-1+b4' }],
  ['debian-security/pool/updates/main/t/tool/tool_1.8.7-1_amd64.deb', { suite: 'bookworm-security' }],
])('a host without apt-get prefers %s to the snapshot archive, and verifies it', async (path, changes) => {
  vi.stubEnv('PATH', bin);
  mirror.files.set(path, 'another package');
  await expect(offline(changes)).rejects.toThrow('the definition pins');
  mirror.files.set(path, 'the package');
  expect((await offline(changes)).content.toString()).toBe('the package');
  expect(snapshot.asked).toEqual([]);
});

test('without apt-get and a mirror, the refusal names both', async () => {
  vi.stubEnv('PATH', bin);
  await expect(offline({}, '')).rejects.toThrow(
    'apt-get is not installed, and MOULT_DEBIAN_MIRROR is not set',
  );
});

test("the refusal does not quote the mirror's password", async () => {
  vi.stubEnv('PATH', bin);
  const message = await offline({}, mirror.url.replace('//', '//user:hidden@')).catch(String);
  expect(message).toContain('only apt can use the credentials');
  expect(message).not.toContain('hidden');
});

// A killed build leaves apt's folder behind, and only its name shows that it can be removed.
test("apt's working folder is named after the owning process", async () => {
  await aptWithoutNetwork();
  const where = join(bin, 'where');
  const script = `#!/bin/sh\ncase "$*" in *update*) pwd >${where} ;; *) exit 100 ;; esac\n`;
  await writeFile(join(bin, 'apt-get'), script, { mode: 0o755 });
  await expect(offline()).rejects.toThrow('is unreachable');
  expect((await readFile(where, 'utf8')).trimEnd().endsWith(partName(''))).toBe(true);
});

const failed = (more: object): Error => Object.assign(new Error('Command failed: apt-get'), more);

test.each<[string, object, string]>([
  [
    'its first error',
    { stderr: 'W: old\nE: Unable to locate package consul\nE: No package\n' },
    'E: Unable to locate package consul',
  ],
  ['its last line, if it has no error', { stderr: 'W: old\nKilled\n' }, 'Killed'],
  [
    'an error without a login',
    { stderr: 'E: Failed to fetch http://a:b@host/x' },
    'E: Failed to fetch http://host/x',
  ],
  ['the command, if there was no output', { stderr: '' }, 'Command failed: apt-get'],
  ['a timeout with its duration', { stderr: '', killed: true }, 'it timed out after 180 s'],
  ['a missing apt-get', { code: 'ENOENT' }, 'apt-get is not installed'],
])('an apt failure is reported as %s', (_, more, says) => {
  expect(reason(failed(more))).toBe(says);
});
