import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { pathToFileURL } from 'node:url';
import { chromium } from 'playwright-core';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { buildSite, repositoryFiles } from './build.js';
import { publicPackages } from './packages.js';

const root = join(import.meta.dirname, '../../..');
const folder = await mkdtemp(join(tmpdir(), 'moult-site-'));
const site = join(folder, 'site');
const files = await repositoryFiles(root);
// Build the API pages of only one small package, because they take most of the test's time.
const packages = (await publicPackages(root, files)).filter(({ name }) => name === '@moult/history-checker');

afterAll(() => rm(folder, { recursive: true }));

test('the manual builds, and its menu and search work from disk', async () => {
  await buildSite({ root, site, files, packages });
  const named = process.env['MOULT_CHROMIUM'] ?? '';
  const browser = await chromium.launch({
    executablePath: named === '' ? '/usr/bin/chromium' : named,
    args: ['--no-sandbox', '--disable-background-networking'],
  });
  onTestFinished(() => browser.close());
  const page = await browser.newPage({ offline: true });
  await page.goto(pathToFileURL(join(site, 'index.html')).href);
  await page.locator('.col-content a', { hasText: 'Concepts' }).click();
  await page.locator('h1', { hasText: 'Concepts' }).waitFor();
  await page.locator('.site-menu summary', { hasText: 'Guides' }).waitFor();
  await page.click('#tsd-search-trigger');
  await page.fill('#tsd-search-input', 'alertmanager');
  await page.locator('#tsd-search-results a', { hasText: 'Control an upgrade' }).click();
  await page.locator('h1', { hasText: 'Control an upgrade' }).waitFor();
  await page.goto(pathToFileURL(join(site, 'modules/_moult_history-checker.html')).href);
  expect(await page.locator('h1').textContent()).toContain('@moult/history-checker');
});

test('a broken link fails the build', async () => {
  // TypeDoc needs a common parent folder of all pages, so the page must be inside the repository. Git ignores `.moult`.
  await mkdir(join(root, '.moult'), { recursive: true });
  const ignored = await mkdtemp(join(root, '.moult', 'site-test-'));
  onTestFinished(() => rm(ignored, { recursive: true }));
  const broken = join(ignored, 'broken.md');
  await writeFile(broken, '# Broken\n\n[link](missing.md)\n');
  const more = [...files, relative(root, broken)];
  await expect(buildSite({ root, site, files: more, packages })).rejects.toThrow('TypeDoc reported');
});
