import { readdir, readFile } from 'node:fs/promises';
import { join, relative } from 'node:path';
import { z } from 'zod';

/** A generated file. `path` is relative to the workspace root. */
export interface NewFile {
  readonly path: string;
  readonly text: string;
}

/** Validates a service name, which becomes part of package names, identifiers and a systemd unit. */
export const serviceNameSchema: z.ZodType<string> = z
  .string()
  .regex(/^[a-z][a-z0-9]{1,30}$/, 'must be 2 to 31 lower-case letters and digits, a letter first');

/** The package folder and the image folder of a service. */
export function serviceFolders(name: string): readonly [string, string] {
  return [`packages/${name}-probe`, `images/${name}`];
}

/** All files of a new service. Tool configuration comes from existing projects under `root`, so that it cannot drift. */
export async function generateServiceFiles(name: string, root: string): Promise<readonly NewFile[]> {
  const [probe, image] = serviceFolders(name);
  const copy = (from: string, to: string, files: readonly string[]): Promise<NewFile>[] =>
    files.map(async (file) => ({
      path: `${to}/${file}`,
      text: await readFile(join(root, from, file), 'utf8'),
    }));
  const tools = ['eslint.config.mjs', 'vitest.config.mts'];
  const configuration = await Promise.all([
    ...copy('packages/member-probe', probe, [...tools, 'LICENSE', 'tsconfig.json', 'tsconfig.spec.json']),
    ...copy('images/guest', image, tools),
  ]);
  return [
    ...configuration,
    ...(await render('package', probe, name)),
    ...(await render('image', image, name)),
  ];
}

/** Renders one template folder for a service. The suffix `.template`, which hides files from the workspace's tools, is removed. */
async function render(part: 'package' | 'image', folder: string, name: string): Promise<NewFile[]> {
  const template = join(import.meta.dirname, 'template', part);
  const title = `${name.charAt(0).toUpperCase()}${name.slice(1)}`;
  const rename = (text: string): string => text.replaceAll('example', name).replaceAll('Example', title);
  const entries = await readdir(template, { recursive: true, withFileTypes: true });
  const paths = entries.filter((entry) => entry.isFile()).map((entry) => join(entry.parentPath, entry.name));
  return Promise.all(
    paths.map(async (path) => ({
      path: `${folder}/${rename(relative(template, path)).replace(/\.template$/, '')}`,
      text: rename(await readFile(path, 'utf8')),
    })),
  );
}
