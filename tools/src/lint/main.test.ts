// @module-tag programs
import { mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { expect, onTestFinished, test } from 'vitest';

const returnsPromise = 'export declare function start(): Promise<void>;';

/** Each file named `uses-*` ignores a promise, which Oxlint notices only if it finds the type of the call. */
const files: Readonly<Record<string, string>> = {
  '.gitignore': 'node_modules',
  '.oxlintrc.json': JSON.stringify({
    options: { typeAware: true },
    rules: { 'typescript/no-floating-promises': 'error' },
  }),
  'tsconfig.base.json': JSON.stringify({ compilerOptions: { module: 'nodenext', lib: ['es2023'] } }),
  'node_modules/@types/node/index.d.ts': '',
  'node_modules/hoisted/index.d.ts': returnsPromise,
  'core/index.ts': returnsPromise,
  'app/package.json': '{}',
  'app/node_modules/nested/index.d.ts': returnsPromise,
  'app/uses-hoisted.ts': "import { start } from 'hoisted'; start();",
  'app/uses-nested.ts': "import { start } from 'nested'; start();",
  'app/uses-workspace.ts': "import { start } from '@moult/core'; start();",
  'page/tsconfig.json': JSON.stringify({ compilerOptions: { lib: ['es2023', 'dom'] } }),
  'page/uses-dom.ts': 'document.exitFullscreen();',
};

test('lint fails on findings that need the types of a dependency, another project or the DOM', async () => {
  const root = await mkdtemp(join(tmpdir(), 'moult-lint-test-'));
  onTestFinished(() => rm(root, { recursive: true }));
  for (const [path, text] of Object.entries(files)) {
    await mkdir(dirname(join(root, path)), { recursive: true });
    await writeFile(join(root, path), text);
  }
  await mkdir(join(root, 'node_modules/@moult'));
  await symlink('../../core', join(root, 'node_modules/@moult/core'));

  const { exitCode, stdout } = await execa(process.execPath, ['--import', 'tsx', 'main.ts', root], {
    cwd: import.meta.dirname,
    reject: false,
  });
  for (const path of Object.keys(files).filter((name) => name.includes('/uses-')))
    expect(stdout).toContain(path);
  expect(exitCode).toBe(1);
});
