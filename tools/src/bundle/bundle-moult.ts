import { createHash } from 'node:crypto';
import { readFile, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { programs } from '@moult/moult/internal';
import { glob } from 'tinyglobby';
import ts from 'typescript';
import { readCatalogue } from '../catalogue/catalogue.js';
import { shippedDescriptions, writeBundle } from './bundle.js';

const root = resolve(import.meta.dirname, '../../..');

/** Programs that run as child processes, by the path at which their parents expect them. */
const started = {
  'packages/rehearsal/src/clients/main': 'packages/rehearsal/src/clients/main.ts',
  'packages/rehearsal/src/load/main': 'packages/rehearsal/src/load/main.ts',
  'packages/rehearsal/src/own/runner-main': 'packages/rehearsal/src/own/runner-main.ts',
  'packages/aws/dist/calls/login-process': 'packages/aws/src/calls/login-process.ts',
  'packages/rehearsal/src/bootstrap/local-cloud-main': 'packages/rehearsal/src/bootstrap/local-cloud-main.ts',
};

/** The sources of the package's type declarations, by their name in the bundle. They import only each other. */
const declarations = {
  index: 'packages/moult/src/index.ts',
  cluster: 'packages/moult/src/cluster.ts',
  define: 'packages/operator/src/account/settings/define-cluster.ts',
  api: 'packages/operator/src/commands/api.ts',
  'cluster-error': 'packages/operator/src/commands/cluster-error.ts',
  results: 'packages/operator/src/commands/results.ts',
  reason: 'packages/service/src/reason.ts',
};

/** The declaration file that replaces each import from another package. */
const declaredIn: Readonly<Record<string, keyof typeof declarations>> = {
  '@moult/operator/internal/define': 'define',
  '@moult/operator/internal/api': 'api',
  '@moult/service': 'reason',
};

/** Writes the package `@moult/moult`: every command, the image definitions, and no dependency. */
export async function bundleMoult(folder: string): Promise<void> {
  const images = (await glob('images/*/v*/image.ts', { cwd: root })).toSorted();
  const mains = [...programs.map(({ main }) => main), ...images.map((path) => path.replace(/\.ts$/, ''))];
  const releases = readCatalogue(root).releases.filter(({ image }) => image !== undefined);
  await writeBundle(folder, {
    programs: {
      main: 'packages/moult/src/main.ts',
      index: 'packages/moult/src/index.ts',
      // The binary of @moult/cli reads this list to decide which commands it passes on.
      programs: 'packages/moult/src/programs.ts',
      ...Object.fromEntries(mains.map((main) => [main, `${main}.ts`])),
      ...started,
    },
    files: [
      'images/*/{node,recipe,cluster,described}/**/*',
      'images/*/v*/sources.lock.json',
      'packages/rehearsal/src/bootstrap/moto-requirements.txt',
      shippedDescriptions,
      '!**/*.ts',
    ],
    manifests: [...releases.map((release) => release.folder), 'packages/moult'],
  });
  for (const [name, source] of Object.entries(declarations)) {
    const text = (await generateDeclarations(source)).replaceAll(
      /'(@moult\/[a-z/]+)'/g,
      (_, from: string) => `'./${declaredIn[from] ?? from}.js'`,
    );
    // `Cluster` is disposable, and a program's own `lib` setting may lack that type.
    await writeFile(join(folder, `${name}.d.ts`), `/// <reference lib="esnext.disposable" />\n${text}`);
  }
  await writeFile(join(folder, 'build-id'), `${await computeBuildId(folder)}\n`);
}

/** The build id: the version, and a checksum of every file of the bundle. Rehearsal records include it. */
async function computeBuildId(folder: string): Promise<string> {
  const hash = createHash('sha256');
  for (const path of (await glob('**', { cwd: folder, dot: true })).toSorted())
    hash.update(`${path}\0`).update(await readFile(join(folder, path)));
  const manifest = await readFile(join(folder, 'packages/moult/package.json'), 'utf8');
  return `${(JSON.parse(manifest) as { readonly version: string }).version}+${hash.digest('hex').slice(0, 12)}`;
}

/** Generates one file's declarations. `isolatedDeclarations` makes that possible without reading other files. */
async function generateDeclarations(source: string): Promise<string> {
  const compilerOptions = { isolatedDeclarations: true, declaration: true, module: ts.ModuleKind.NodeNext };
  return ts.transpileDeclaration(await readFile(join(root, source), 'utf8'), { compilerOptions }).outputText;
}
