import type { EntryPoint } from '../tidy/entry-points.js';
import type { SourceFile } from '../tidy/rule.js';

/** The names that examples use without declaring them, because the text around them does. */
export const exampleContext = `
declare const defineCluster: typeof import('@moult/moult').defineCluster;
declare const cloud: import('@moult/local-cloud').LocalCloud;
declare const subject: import('@moult/rolling-upgrade/conformance').Subject;
declare const { test, expect }: typeof import('vitest');
declare const instanceId: string, publicKey: string;
declare module '@acme/orders-image' {
  export const orders: { name: string; service: { name: string; version: string } };
}
declare module '*/ledger.js' {
  export const ledger: import('@moult/service').ServiceDefinition;
}
`;

/** The type that contains the keys of a fragment, by the fragment's first key. Default: a cluster's definition. */
const fragmentTypes: Readonly<Record<string, string>> = {
  settings: "import('@moult/moult').ServiceOptions",
  sources: "import('@moult/image-builder').ImageDefinitionInput",
};

/** Turns each example of these pages into a module. JavaScript examples that import nothing of Moult's show other libraries, and are omitted. */
export function extractExamples(pages: readonly SourceFile[]): readonly SourceFile[] {
  return pages.flatMap(({ path, text }) =>
    [...text.matchAll(/^ *```(ts|js)\n([^]*?)^ *```/gm)]
      .filter(([, language, code = '']) => language === 'ts' || code.includes("from '@moult/"))
      .map(([, , code = ''], index) => ({
        path: `${path.replaceAll('/', '-')}-${String(index + 1)}.ts`,
        text: `${completeFragment(code)}\nexport {};\n`,
      })),
  );
}

/** A fragment shows some keys of a larger object. */
function completeFragment(code: string): string {
  const key = /^\s*(\w+): /.exec(code)?.[1];
  if (key === undefined) return code;
  const type = fragmentTypes[key] ?? "import('@moult/moult').ClusterDefinition";
  return `export const fragment: Partial<${type}> = {\n${code.replace(/;\s*$/, '')}\n};`;
}

/** Generates a module for each import path that imports its documented names, and uses those of values as values. */
export function importDocumentedNames(entries: readonly EntryPoint[]): readonly SourceFile[] {
  return entries.flatMap(({ specifier, exports, documented }) => {
    if (documented === undefined) return [];
    const values = documented.filter((name) => !exports.some((one) => one.name === name && one.isType));
    const text = `import { ${documented.join(', ')} } from '${specifier}';\nconsole.log(${values.join(', ')});\n`;
    return [{ path: `${specifier.replaceAll('/', '-')}.ts`, text }];
  });
}
