import { cpSync, existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { z } from 'zod';

const ownLibrariesSchema = z.object({ compilerOptions: z.object({ lib: z.array(z.string()) }) });

/**
 * Copies `files` of the workspace at `root` into the empty `folder`, with one TypeScript project in place of all others. A project that has
 * its own `lib` stays separate, because the DOM's types would change those of Node.js. Returns the root of the copy.
 */
export function writeMergedCopy(root: string, files: readonly string[], folder: string): string {
  const copy = join(folder, 'workspace');
  for (const file of files) {
    mkdirSync(join(copy, dirname(file)), { recursive: true });
    if (basename(file) !== 'tsconfig.json') cpSync(join(root, file), join(copy, file));
  }

  writeProject(copy, '.', {});
  for (const file of files.filter((path) => /\/tsconfig(\.\w+)?\.json$/.test(path))) {
    const own = ownLibrariesSchema.safeParse(JSON.parse(readFileSync(join(root, file), 'utf8')));
    if (own.success) writeProject(copy, dirname(file), own.data.compilerOptions);
  }

  // The links to the workspace's packages are relative, so they lead into the copy. All other packages are found one folder further up.
  const scope = 'node_modules/@moult';
  cpSync(join(root, scope), join(copy, scope), { recursive: true, verbatimSymlinks: true });
  symlinkSync(join(root, 'node_modules'), join(folder, 'node_modules'));
  for (const manifest of files.filter((path) => path.endsWith('/package.json'))) {
    const modules = join(dirname(manifest), 'node_modules');
    if (existsSync(join(root, modules))) symlinkSync(join(root, modules), join(copy, modules));
  }
  return copy;
}

function writeProject(copy: string, folder: string, options: { readonly lib?: readonly string[] }): void {
  const config = {
    extends: join(copy, 'tsconfig.base.json'),
    compilerOptions: {
      rootDir: copy,
      composite: false,
      declaration: true,
      isolatedDeclarations: false,
      allowJs: true,
      types: ['node'],
      ...options,
    },
  };
  writeFileSync(join(copy, folder, 'tsconfig.json'), JSON.stringify(config));
}
