// @module-tag programs
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { neverInterrupted } from '../../messages/interrupts.js';
import type { DesiredDeployment } from '../../provisioned/release/desired-deployment.js';
import { installRelease } from './previous-release.js';

const release = {
  name: 'infra-v1',
  package: { name: '@moult/infra-v1', version: '0.1.0' },
} as DesiredDeployment;

let folder: string;
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'moult-releases-'));
  process.env['MOULT_RELEASES'] = folder;
});
afterEach(async () => {
  delete process.env['MOULT_RELEASES'];
  await rm(folder, { recursive: true });
});

test('a bundled release is started from its folder, without a registry', async () => {
  const home = join(folder, 'infra/v1');
  await mkdir(join(home, 'src'), { recursive: true });
  await writeFile(join(home, 'package.json'), '{ "version": "0.1.7", "type": "module" }');
  const program = "console.error(process.argv[2], process.env['ENV']); process.exitCode = 3;";
  await writeFile(join(home, 'src/main.js'), program);
  const said: string[] = [];
  await using installed = await installRelease(release, (line) => said.push(line));
  expect(installed.what).toBe('@moult/infra-v1@0.1.7');
  expect(await installed.run('create', { ENV: 'test-1' }, neverInterrupted())).toBe(3);
  expect(said).toEqual(['create test-1']);
});

test('a missing release is reported by name', async () => {
  await expect(installRelease(release, () => undefined)).rejects.toThrow(
    `The previous release infra-v1 is not in ${folder}.`,
  );
});
