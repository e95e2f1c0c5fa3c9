import { chmod, cp, mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { dirname, join, relative, resolve, sep } from 'node:path';
import { build } from 'esbuild';
import { glob } from 'tinyglobby';
import { licencesOf } from './licences.js';
import { lateImports } from './late-imports.js';
import { beginningOf, ownPlaces } from './own-places.js';

const root = resolve(import.meta.dirname, '../../..');

/** What goes into a bundle. All paths start from the repository's root, and stay what they are in the bundle. */
export interface BundleRequest {
  /** Modules to start, by their path in the bundle without its ending. */
  readonly programs: Readonly<Record<string, string>>;
  /** Patterns of files that programs read as they are. */
  readonly files: readonly string[];
  /** Packages whose manifest is read for their name and version. */
  readonly manifests: readonly string[];
}

/** Not in a bundle: without them `ssh2` and `pg` do the same more slowly, and they must be compiled for each machine. */
const native = ['cpu-features', 'pg-native', '*.node'];

/**
 * Writes programs of this repository with all packages that they use into a folder, which is emptied before: Node.js is all that
 * is needed to start them. The same sources give the same bytes. Returns the paths of the repository's own modules in the bundle.
 */
export async function writeBundle(
  folder: string,
  { programs, files, manifests }: BundleRequest,
): Promise<readonly string[]> {
  await rm(folder, { recursive: true, force: true });
  const { outputFiles, metafile } = await build({
    absWorkingDir: root,
    entryPoints: Object.entries(programs).map(([out, source]) => ({ out, in: source })),
    outdir: folder,
    chunkNames: 'chunks/[name]-[hash]',
    bundle: true,
    splitting: true,
    format: 'esm',
    platform: 'node',
    target: 'node20.19',
    conditions: ['@moult/source'],
    // Names stay: errors and constructs are told apart by those of their classes.
    minifyWhitespace: true,
    minifySyntax: true,
    legalComments: 'none',
    external: native,
    // Modules before CommonJS: of those, only what is used is bundled, and loaded.
    mainFields: ['module', 'main'],
    plugins: [lateImports, ownPlaces(root)],
    metafile: true,
    write: false,
    logLevel: 'warning',
  });
  for (const { path, text } of outputFiles) {
    await mkdir(dirname(path), { recursive: true });
    const up = relative(dirname(path), folder).split(sep).join('/');
    await writeFile(path, begun(text, beginningOf(up === '' ? './' : `${up}/`)));
    if (text.startsWith('#!')) await chmod(path, 0o755);
  }
  for (const file of await glob([...files], { cwd: root, dot: true }))
    await cp(join(root, file), join(folder, file), { recursive: true });
  // By this Node.js takes the files for modules, wherever the folder is put.
  await writeFile(join(folder, 'package.json'), JSON.stringify({ type: 'module' }));
  for (const name of manifests) await writeManifest(folder, name);
  await writeFile(
    join(folder, 'THIRD-PARTY-LICENSES.txt'),
    await licencesOf(root, Object.keys(metafile.inputs)),
  );
  return Object.keys(metafile.inputs).filter((path) => !path.includes('node_modules/'));
}

/** A module with a beginning; the line that names its interpreter stays the first. Pure. */
function begun(text: string, beginning: string): string {
  const [, interpreter = '', rest = text] = /^(#!.*\n)([\s\S]*)$/.exec(text) ?? [];
  return `${interpreter}${beginning}\n${rest}`;
}

async function writeManifest(folder: string, own: string): Promise<void> {
  const text = await readFile(join(root, own, 'package.json'), 'utf8');
  const { name, version } = JSON.parse(text) as { name: string; version: string };
  await mkdir(join(folder, own), { recursive: true });
  await writeFile(join(folder, own, 'package.json'), JSON.stringify({ name, version, type: 'module' }));
}
