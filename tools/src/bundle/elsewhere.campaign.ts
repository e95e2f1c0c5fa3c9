import { mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { z } from 'zod';
import { createScratchWorkspace } from '../workspace/scratch.js';
import { bundleMoult } from './bundle-moult.js';

const moult = resolve(import.meta.dirname, '../../../packages/moult');

/** The part of the `--json` output that this test reads. */
const outcomeSchema = z.looseObject({ verdict: z.looseObject({ kind: z.string() }) });

let kept: string;
const folders: string[] = [];

beforeAll(async () => {
  // A folder that both tests share, so that the second rehearsal reuses the images that the first one built.
  kept = await emptyFolder();
});

afterAll(async () => {
  for (const folder of folders) await rm(folder, { recursive: true, force: true });
});

async function emptyFolder(): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'moult-elsewhere-'));
  folders.push(folder);
  return folder;
}

/** Installs an npm specifier into an empty folder and rehearses there, without the checkout's settings. */
async function rehearsedWith(spec: string): Promise<void> {
  const cwd = await emptyFolder();
  await writeFile(join(cwd, 'package.json'), '{ "private": true }\n');
  const { PATH, HOME } = process.env;
  const options = { cwd, env: { PATH, HOME, MOULT_HOME: kept }, extendEnv: false } as const;
  await execa('npm', ['install', '--no-audit', '--no-fund', '--loglevel=error', spec], options);
  expect(await readdir(join(cwd, 'node_modules'))).toEqual(['.bin', '.package-lock.json', '@moult']);
  const ran = await execa('npx', ['--no-install', 'moult', 'rehearse', '--json'], {
    ...options,
    reject: false,
  });
  expect(outcomeSchema.parse(JSON.parse(ran.stdout)).verdict.kind, ran.stderr).toBe('passed');
  expect(ran.exitCode).toBe(0);
  // The working folder must contain only npm's files, because Moult writes its own to MOULT_HOME.
  expect((await readdir(cwd)).sort()).toEqual(['node_modules', 'package-lock.json', 'package.json']);
}

test('from its package a rehearsal passes in an empty folder', async () => {
  await bundleMoult(join(moult, 'dist'));
  const into = await emptyFolder();
  await execa('npm', ['pack', '--pack-destination', into], { cwd: moult });
  const [tarball = ''] = await readdir(into);
  await rehearsedWith(join(into, tarball));
}, 1_800_000);

test('from the git URL of a clone a rehearsal passes in an empty folder', async () => {
  await using clone = await createScratchWorkspace();
  await rehearsedWith(`@moult/moult@git+file://${clone.root}`);
}, 1_800_000);
