import { chmod, cp, mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { dirname, join, relative, resolve, sep } from 'node:path';
import { build, type Plugin } from 'esbuild';
import { glob } from 'tinyglobby';
import { collectLicences } from './licences.js';
import { lateImports } from './late-imports.js';
import { bundleHeader, preserveSourcePaths } from './own-places.js';

const root = resolve(import.meta.dirname, '../../..');

/** The contents of a bundle. Paths are relative to the repository root, and stay the same in the bundle. */
export interface BundleRequest {
  /** The entry points, by their path in the bundle without an extension. */
  readonly programs: Readonly<Record<string, string>>;
  /** Patterns of data files, which are copied unchanged. */
  readonly files: readonly string[];
  /** The packages whose package.json the bundled programs read at run time, for their name and version. */
  readonly manifests: readonly string[];
}

/** The pattern of the built-in service descriptions. Every bundle with the `moult` command needs them, because it reads them at start-up. */
export const shippedDescriptions = 'packages/described-service/descriptions/**/*';

/** Optional native add-ons, which are not bundled because they are compiled per machine. `ssh2` and `pg` are only slower without them. */
const native = ['cpu-features', 'pg-native', '*.node'];

/**
 * Makes tsyringe, which the certificate library uses, import the polyfill that it needs while it loads. Its importers do that too, but
 * esbuild runs a shared chunk before their code.
 */
const reflectionFirst: Plugin = {
  name: 'reflection-first',
  setup: (bundler) =>
    bundler.onLoad({ filter: /[\\/]tsyringe[\\/]dist[\\/]esm\w+[\\/]index\.js$/ }, async ({ path }) => ({
      contents: `import 'reflect-metadata';\n${await readFile(path, 'utf8')}`,
    })),
};

/**
 * Empties a folder and bundles programs with all their dependencies into it, so that they need only Node.js. The output is reproducible.
 * Returns the paths of the repository's own modules in the bundle.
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
    target: 'node26',
    conditions: ['@moult/source'],
    // Names are not minified, because errors and constructs are identified by their class names.
    minifyWhitespace: true,
    minifySyntax: true,
    legalComments: 'none',
    external: native,
    // Prefer ES modules to CommonJS, because they can be tree-shaken.
    mainFields: ['module', 'main'],
    plugins: [lateImports, reflectionFirst, preserveSourcePaths(root)],
    metafile: true,
    write: false,
    logLevel: 'warning',
  });
  for (const { path, text } of outputFiles) {
    await mkdir(dirname(path), { recursive: true });
    const up = relative(dirname(path), folder).split(sep).join('/');
    await writeFile(path, begun(text, bundleHeader(up === '' ? './' : `${up}/`)));
    if (text.startsWith('#!')) await chmod(path, 0o755);
  }
  for (const file of await glob([...files], { cwd: root, dot: true }))
    await cp(join(root, file), join(folder, file), { recursive: true });
  // This makes Node.js treat the files as ES modules, wherever the folder is.
  await writeFile(join(folder, 'package.json'), JSON.stringify({ type: 'module' }));
  for (const name of manifests) await writeManifest(folder, name);
  await writeFile(
    join(folder, 'THIRD-PARTY-LICENSES.txt'),
    await collectLicences(root, Object.keys(metafile.inputs)),
  );
  return Object.keys(metafile.inputs).filter((path) => !path.includes('node_modules/'));
}

/** Prepends a header to a module, keeping any shebang line first. Pure. */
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
