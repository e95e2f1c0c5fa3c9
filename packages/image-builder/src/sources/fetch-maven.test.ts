// @module-tag programs
import { mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { sha256 } from '../definition/contents.js';
import { sourceSchema } from '../definition/source.js';
import { fetchMaven } from './fetch-maven.js';

const variant = {
  kind: 'maven',
  version: '1',
  artifacts: { 'org.demo:tool:1:linux': sha256('jar') },
  sha256: sha256(''),
} as const;

/** Runs a download with a shell script in place of Maven. The result includes the files left in the cache. */
async function fetchWith(script: string) {
  const folder = await mkdtemp(join(tmpdir(), 'maven-'));
  onTestFinished(async () => {
    vi.unstubAllEnvs();
    await rm(folder, { recursive: true });
  });
  vi.stubEnv('PATH', `${folder}:${process.env['PATH'] ?? ''}`);
  await writeFile(join(folder, 'mvn'), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  const cacheDir = join(folder, 'cache');
  return { archive: await fetchMaven(variant, { cacheDir, environment: {} }), left: await readdir(cacheDir) };
}

const download = (content: string) =>
  `grep -q '<classifier>linux<' pom.xml && mkdir jars && printf ${content} >jars/tool-1-linux.jar`;

test('the archive depends only on the jars, and nothing stays behind', async () => {
  const { archive, left } = await fetchWith(download('jar'));
  expect(archive.toString('latin1')).toMatch(/^tool-1-linux\.jar\0.*00000000000 /s);
  expect([archive.subarray(512, 515).toString(), left]).toEqual(['jar', []]);
});

test('a jar with another checksum is refused by name', async () => {
  await expect(fetchWith(download('other'))).rejects.toThrow(/^org\.demo:tool:1:linux has SHA-256/);
});

test('a failure of Maven counts as unreachable, with its cause', async () => {
  await expect(fetchWith('echo "[ERROR] no route"; exit 1')).rejects.toMatchObject({
    name: 'Unreachable',
    message: expect.stringContaining('no route') as string,
  });
});

test('coordinates cannot contain markup', () => {
  const variants = [{ ...variant, artifacts: { 'a:b:1</version>': sha256('') } }];
  expect(sourceSchema.safeParse({ name: 'tool', variants }).success).toBe(false);
});
