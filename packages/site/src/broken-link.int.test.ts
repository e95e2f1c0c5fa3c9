import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { join, relative } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { buildSite, listRepositoryFiles } from './build.js';
import { readPublicPackages } from './packages.js';

const root = join(import.meta.dirname, '../../..');

// This test has its own file, because a second build in one process fails anyway: it cannot load its plugin again.
test('a broken link fails the build', async () => {
  // TypeDoc needs a common parent folder of all pages, so the page must be inside the repository. Git ignores `.moult`.
  await mkdir(join(root, '.moult'), { recursive: true });
  const ignored = await mkdtemp(join(root, '.moult', 'site-test-'));
  onTestFinished(() => rm(ignored, { recursive: true }));
  const broken = join(ignored, 'broken.md');
  await writeFile(broken, '# Broken\n\n[link](missing.md)\n');
  const files = await listRepositoryFiles(root);
  const packages = await readPublicPackages(root, files);
  const more = [...files, relative(root, broken)];
  // One small package is enough, and API pages take most of a build's time.
  const one = packages.filter(({ name }) => name === '@moult/history-checker');
  await expect(buildSite({ root, site: join(ignored, 'site'), files: more, packages: one })).rejects.toThrow(
    'TypeDoc reported',
  );
});
