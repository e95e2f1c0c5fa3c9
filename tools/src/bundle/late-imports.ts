import { pathToFileURL } from 'node:url';
import type { Plugin } from 'esbuild';

const named = 'late-import';

/**
 * An esbuild plugin that keeps the named exports of a dynamically imported CommonJS package, as Node.js does. esbuild would provide only
 * the default export, which breaks lazily loaded credential providers.
 */
export const lateImports: Plugin = {
  name: 'late-imports',
  setup: (build) => {
    build.onResolve({ filter: /^[^./]/ }, async ({ path, kind, importer, resolveDir, pluginData }) => {
      if (kind !== 'dynamic-import' || pluginData === named || path.startsWith('node:')) return undefined;
      const found = await build.resolve(path, { kind, importer, resolveDir, pluginData: named });
      if (found.errors.length > 0 || found.external || !found.path.includes('node_modules')) return undefined;
      return { path: found.path, namespace: named };
    });
    build.onLoad({ filter: /.*/, namespace: named }, async ({ path }) => {
      const module = (await import(pathToFileURL(path).href)) as object;
      const names = Object.keys(module).filter((name) => /^[\w$]+$/.test(name));
      return { contents: `export { ${names.join(', ')} } from ${JSON.stringify(path)};`, resolveDir: '/' };
    });
  },
};
