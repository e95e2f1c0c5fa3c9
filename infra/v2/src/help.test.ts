// @module-tag programs
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';

let coverage: string;
beforeAll(() => {
  coverage = mkdtempSync(join(tmpdir(), 'moult-help-'));
});
afterAll(() => rmSync(coverage, { recursive: true }));

const root = resolve(import.meta.dirname, '../../..');

/** The files that Node.js loaded for a command, according to its coverage report. */
function loadedBy(main: string, args: readonly string[]): readonly string[] {
  const source = ['--conditions=@moult/source', '--import', 'tsx', join(root, main)];
  const folder = mkdtempSync(join(coverage, 'of-'));
  const env = { ...process.env, NODE_V8_COVERAGE: folder };
  execFileSync(process.execPath, [...source, ...args], { env, stdio: 'ignore' });
  // Read all coverage reports: Node.js writes one per process, and the TypeScript loader starts a process of its own.
  const urls = readdirSync(folder).flatMap((report) => {
    const { result } = JSON.parse(readFileSync(join(folder, report), 'utf8')) as {
      readonly result: readonly { readonly url: string }[];
    };
    return result.map(({ url }) => url);
  });
  return urls.map((url) => url.replace(`file://${root}/`, '').replace(/\?.*/, ''));
}

/** The TypeScript loader's packages, which the published JavaScript does not need. */
const readers = ['esbuild', 'get-tsconfig', 'resolve-pkg-maps', 'tsx'];

// The `moult` program is tested with a subcommand, because without one it searches for the package that bundles all commands.
test.each([
  ['infra/v2/src/main.ts', ['--help']],
  ['infra/setup/src/main.ts', ['--help']],
  ['packages/cli/src/main.ts', ['cluster', '--help']],
])('the help text of %s loads none of the modules that do the work', (main, args) => {
  const files = loadedBy(main, args);
  const loaded = files.filter((path) => /^(infra|packages)\/(?!.*node_modules)/.test(path));
  expect(loaded).toContain(main);
  expect(loaded).toContain('packages/cli/src/command-line/run-program.ts');
  const needed = [
    /^(infra\/(v2|setup)|packages\/cli\/src\/command-line|packages\/operator\/src\/account\/settings)\//,
    /^packages\/cli\/src\/(main|package-of|built-in)\./,
    /^packages\/described-service\/src\/files\./,
    /^packages\/operator\/src\/(catalogue|messages\/nearest|commands\/(catalogue|command|options|[\w-]+\/index))\./,
  ];
  expect(loaded.filter((path) => !needed.some((pattern) => pattern.test(path)))).toEqual([]);
  expect(loaded.filter((path) => /\/run-\w+-command\.ts$/.test(path))).toEqual([]);
  const packages = files.flatMap((path) => /^.*node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(path)?.[1] ?? []);
  expect([...new Set(packages)].sort().filter((name) => !readers.includes(name))).toEqual([
    'commander',
    'leven',
  ]);
});
