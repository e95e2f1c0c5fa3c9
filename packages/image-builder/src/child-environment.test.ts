// @module-tag programs
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { runDocker } from './docker/docker.js';
import { flatten } from './docker/flatten.js';
import { findDebianMirror } from './sources/debian-mirror.js';

let folder: string;
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'child-environment-'));
  for (const name of ['docker', 'apt-get']) {
    // Like Docker, the fake import reads all of its input; otherwise the export would be killed by SIGPIPE.
    const script = `#!/bin/sh
/usr/bin/env >"${folder}/$1"
[ "$1" != import ] || exec /bin/cat >/dev/null
echo http://archive.test Debian
`;
    await writeFile(join(folder, name), script, { mode: 0o755 });
  }
  vi.stubEnv('PATH', `${folder}:${process.env['PATH'] ?? ''}`);
  for (const name of [...meantForOthers, 'DOCKER_CONTEXT', 'APT_CONFIG']) vi.stubEnv(name, '/nowhere');
});
afterEach(async () => {
  vi.unstubAllEnvs();
  await rm(folder, { recursive: true });
});

const meantForOthers = [
  'NODE_OPTIONS',
  'LD_PRELOAD',
  'GREP_OPTIONS',
  'BASH_ENV',
  'ENV',
  'PYTHONPATH',
  'GITHUB_TOKEN',
  'LC_ALL',
];

/** Returns the names of the environment variables that the fake program saw when run with this first argument. */
const seenBy = async (word: string): Promise<readonly string[]> =>
  (await readFile(join(folder, word), 'utf8')).split('\n').map((line) => line.split('=')[0] ?? '');

test.each([
  ['ps', 'DOCKER_CONTEXT', () => runDocker(['ps'], { deadlineSeconds: 20 })],
  ['export', 'DOCKER_CONTEXT', () => flatten('c0ffee', { tag: 'made', command: [] })],
  ['import', 'DOCKER_CONTEXT', () => flatten('c0ffee', { tag: 'made', command: [] })],
  ['indextargets', 'APT_CONFIG', () => findDebianMirror({})],
])('%s gets the variables it needs, including %s, and no unrelated ones', async (word, needed, start) => {
  await start();
  const names = await seenBy(word);
  expect(names).toEqual(expect.arrayContaining(['PATH', needed]));
  expect(names.filter((name) => meantForOthers.includes(name))).toEqual([]);
});

test('MOULT_PASS_VARIABLES passes additional variables', async () => {
  vi.stubEnv('MOULT_PASS_VARIABLES', 'GITHUB_TOKEN');
  await runDocker(['ps'], { deadlineSeconds: 20 });
  expect(await seenBy('ps')).toContain('GITHUB_TOKEN');
});
