// @module-tag programs
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { sha256 } from '../definition/contents.js';
import { sourceSchema, type SourceVariant } from '../definition/source.js';
import { obtain, type ObtainedSource } from './obtain.js';
import { partName } from './part.js';

let cacheDir: string;
let bin: string;
beforeEach(async () => {
  cacheDir = await mkdtemp(join(tmpdir(), 'conda-'));
  bin = await mkdtemp(join(tmpdir(), 'bin-'));
  vi.stubEnv('PATH', `${bin}:${process.env['PATH'] ?? ''}`);
});
afterEach(async () => {
  vi.unstubAllEnvs();
  for (const folder of [cacheDir, bin]) await rm(folder, { recursive: true, force: true });
});

const variant: SourceVariant = {
  kind: 'conda',
  version: '1.7.3',
  package: 'tool',
  build: 'h1_0',
  sha256: sha256('the archive'),
};

const micromamba = (script: string): Promise<void> =>
  writeFile(join(bin, 'micromamba'), `#!/bin/sh\n${script}\n`, { mode: 0o755 });

/** Returns shell code that fakes a package download. Like micromamba, it reads CONDA_PKGS_DIRS as a comma-separated list. */
const download = (content: string, file = 'tool-1.7.3-h1_0.conda'): string =>
  `to="\${CONDA_PKGS_DIRS%%,*}/linux-64"; mkdir -p "$to"; printf '${content}' >"$to/${file}"`;

const obtained = (): Promise<ObtainedSource> =>
  obtain({ name: 'demo', version: 'v1', sources: [{ name: 'tool', variants: [variant] }] }, 0, {
    cacheDir,
    environment: {},
  });

test.each(['conda', 'tar.bz2'])(
  'a .%s archive is verified and cached, and nothing else stays',
  async (format) => {
    await micromamba(download('the archive', `tool-1.7.3-h1_0.${format}`));
    expect(await obtained()).toMatchObject({ variant, content: Buffer.from('the archive') });
    expect(await readdir(cacheDir)).toEqual([variant.sha256]);
  },
);

test('micromamba only downloads the locked build, in a temporary home and without credentials', async () => {
  vi.stubEnv('AWS_SECRET_ACCESS_KEY', 'secret');
  await micromamba(`echo "$*" >${bin}/args; env >${bin}/env; ${download('the archive')}`);
  await obtained();
  expect(await readFile(join(bin, 'args'), 'utf8')).toMatch(
    /--download-only --no-deps --override-channels --channel=conda-forge --platform=linux-64 .* tool=1\.7\.3=h1_0\n$/,
  );
  expect(await readFile(join(bin, 'args'), 'utf8')).not.toContain('--quiet');
  const env = await readFile(join(bin, 'env'), 'utf8');
  expect(env).not.toContain('AWS_SECRET_ACCESS_KEY');
  // The temporary home folder is named after this process, so that the next build can remove it if this one is killed.
  expect(/^HOME=(.*)$/m.exec(env)?.[1]).toContain(partName(''));
});

test('an archive with another SHA-256 is refused and not cached', async () => {
  await micromamba(download('another archive'));
  await expect(obtained()).rejects.toThrow(
    `sources[0].variants[0].sha256: tool 1.7.3 h1_0 has SHA-256 ${sha256('another archive')}, the definition pins ${variant.sha256}: not used.`,
  );
  expect(await readdir(cacheDir)).toEqual([]);
});

test('a missing micromamba is named', async () => {
  vi.stubEnv('PATH', bin);
  await expect(obtained()).rejects.toThrow(
    'cannot download tool 1.7.3 from conda-forge: micromamba is not on the PATH; install it.',
  );
  expect(await readdir(cacheDir)).toEqual([]);
});

test.each([
  [
    'fails',
    'printf "no such build\\n  Could not solve\\n" >&2; exit 1',
    'micromamba failed (no such build Could not solve)',
  ],
  [
    'prints several errors',
    'printf "warning old\\nerror No tool\\n  in this channel\\n  or platform\\n\\ncritical Could not solve\\n" >&2; exit 1',
    'micromamba failed (error No tool in this channel or platform)',
  ],
  [
    'downloads another build',
    download('the archive', 'tool-1.7.3-h1_1.conda'),
    'did not download tool-1.7.3-h1_0',
  ],
])('a micromamba that %s is reported', async (_, script, message) => {
  await micromamba(script);
  await expect(obtained()).rejects.toThrow(message);
});

test('a package name cannot select another channel or an option', () => {
  const isValid = (name: string): boolean =>
    sourceSchema.safeParse({ name: 'tool', variants: [{ ...variant, package: name }] }).success;
  expect(['lib_tool-2', 'other::tool', '--help'].map(isValid)).toEqual([true, false, false]);
});
