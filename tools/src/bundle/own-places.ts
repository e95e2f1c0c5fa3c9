import { readFile } from 'node:fs/promises';
import { dirname, relative, sep } from 'node:path';
import type { Plugin } from 'esbuild';

/**
 * An esbuild plugin that makes `import.meta` refer to a module's original path below the bundle's root. Modules then still find
 * neighbouring files, such as image definitions, manifests and child programs.
 */
export function preserveSourcePaths(root: string): Plugin {
  return {
    name: 'own-places',
    setup: (build) => {
      build.onLoad({ filter: /\.ts$/ }, async ({ path }) => {
        const own = relative(root, path).split(sep).join('/');
        if (own.startsWith('..') || own.includes('node_modules/')) return undefined;
        return { contents: rewriteImportMeta(await readFile(path, 'utf8'), own), loader: 'ts' };
      });
      // Patch jiti, the TypeScript loader, so that its compiler is bundled. It loads that compiler through `createRequire`, which esbuild
      // cannot follow.
      build.onLoad({ filter: /[\\/]jiti[\\/]lib[\\/]jiti\.mjs$/ }, async ({ path }) => {
        const text = await readFile(path, 'utf8');
        const bundled = text.replace(
          'createRequire(import.meta.url)("../dist/babel.cjs")',
          'require("../dist/babel.cjs")',
        );
        if (bundled === text) throw new Error(`${path} loads its compiler in another way: see own-places.ts`);
        return { contents: bundled, loader: 'js' };
      });
    },
  };
}

/** Rewrites a module's `import.meta` to refer to `own`, its source path from the repository root. Pure. */
export function rewriteImportMeta(text: string, own: string): string {
  return text
    .replaceAll('import.meta.dirname', `moultPath(${JSON.stringify(dirname(own))})`)
    .replaceAll('import.meta.url', `moultUrl(${JSON.stringify(own)})`);
}

/** The header of every file in a bundle. `up` is the relative path to the bundle's root, such as `../../`. Pure. */
export function bundleHeader(up: string): string {
  return [
    "import { createRequire as moultRequire } from 'node:module';",
    "import { fileURLToPath as moultToPath } from 'node:url';",
    // Define `require` and the other CommonJS globals, which bundled CommonJS packages need but ES modules lack.
    'const require = moultRequire(import.meta.url);',
    'const __filename = moultToPath(import.meta.url);',
    'const __dirname = import.meta.dirname;',
    `const moultUrl = (own) => new URL(own, new URL(${JSON.stringify(up)}, import.meta.url)).href;`,
    'const moultPath = (own) => moultToPath(moultUrl(own));',
  ].join('\n');
}
