import { readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { parseEnv } from 'node:util';
import { execa } from 'execa';
import { glob } from 'tinyglobby';
import { z } from 'zod';
import { matchInProjects } from '../catalogue/match-in-projects.js';

const manifestSchema = z.object({ nx: z.object({ name: z.string() }) });

/** All test files of the repository, as sorted paths from its root. */
export async function listTestFiles(root: string): Promise<readonly string[]> {
  return (await glob(matchInProjects('src/**/*.{test,campaign}.ts'), { cwd: root })).toSorted();
}

/** The variables that bootstrap wrote to `.env.local`. As with Nx, the process environment takes precedence. */
export async function readEnvironment(root: string): Promise<NodeJS.ProcessEnv> {
  const text = await readFile(join(root, '.env.local'), 'utf8').catch(() => '');
  return { ...parseEnv(text), ...process.env };
}

/** Folders of the projects that Nx finds affected by the changes since `base`, uncommitted ones included. Throws if git lacks `base`. */
export async function findAffectedProjects(root: string, base: string): Promise<readonly string[]> {
  const verify = ['rev-parse', '--verify', '--quiet', '--end-of-options', `${base}^{commit}`];
  const commit = await execa('git', verify, { cwd: root, reject: false });
  if (commit.failed)
    throw new Error(`--base ${base}: no such commit. In a shallow clone, run: git fetch --unshallow origin`);
  const query = ['show', 'projects', '--affected', `--base=${commit.stdout}`, '--json'];
  const { stdout } = await execa('nx', query, { cwd: root, preferLocal: true, localDir: root });
  const names = z.array(z.string()).parse(JSON.parse(stdout));
  const folders: string[] = [];
  for (const manifest of (await glob(matchInProjects('package.json'), { cwd: root })).toSorted()) {
    const folder = dirname(manifest);
    if (names.includes(await readProjectName(root, folder))) folders.push(folder);
  }
  return folders;
}

/** Nx's name of the project in a folder. */
export async function readProjectName(root: string, folder: string): Promise<string> {
  return manifestSchema.parse(JSON.parse(await readFile(join(root, folder, 'package.json'), 'utf8'))).nx.name;
}
