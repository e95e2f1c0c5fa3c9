import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { chromium } from 'playwright-core';
import type { ProjectReflection } from 'typedoc';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { buildSite, listRepositoryFiles } from './build.js';
import { readPublicPackages } from './packages.js';

const root = join(import.meta.dirname, '../../..');
const folder = await mkdtemp(join(tmpdir(), 'moult-site-'));
const site = join(folder, 'site');
const files = await listRepositoryFiles(root);
const packages = await readPublicPackages(root, files);
let project: ProjectReflection;

beforeAll(async () => {
  project = await buildSite({ root, site, files, packages });
});
afterAll(() => rm(folder, { recursive: true }));

test('the manual builds, and its menu and search work from disk', async () => {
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

test('the reference has the public import paths, and no internal one', () => {
  const modules = project.children?.map(({ name }) => name);
  expect(modules).toEqual(expect.arrayContaining(['@moult/aws', '@moult/rolling-upgrade/simulator']));
  expect(modules?.filter((name) => !name.startsWith('@moult/') || name.includes('internal'))).toEqual([]);
});

test('the methods of Cluster are documented in @moult/moult', () => {
  const exported = project.children?.find(({ name }) => name === '@moult/moult')?.children ?? [];
  const members = exported.filter(({ name }) => name === 'Cluster').flatMap(({ children = [] }) => children);
  expect(members.map(({ name }) => name)).toContain('apply');
});
