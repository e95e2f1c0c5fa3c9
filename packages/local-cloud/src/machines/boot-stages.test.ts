// @module-tag programs
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { splitUserDataScript } from '../guest/init-script.js';
import { firstBootFolder } from './boot-script.js';
import { stageFirstBootFiles } from './first-boot.js';

test('a machine gets the current boot stages, whichever version built its image', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'first-boot-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  await stageFirstBootFiles(folder, {});
  const read = (path: string) => readFile(join(folder, firstBootFolder, path), 'utf8');
  expect(await read('usr/lib/local-cloud/split-user-data')).toBe(splitUserDataScript);
  expect(await read('etc/systemd/system/local-cloud-user-data.service')).toMatch(/^After=.*multi-user/m);
});
