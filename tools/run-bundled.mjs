// Runs a release's command from a bundle of its current sources, which loads several times faster than the sources themselves.
// Plain JavaScript, because starting a TypeScript loader takes longer than loading the bundle.
// Usage: node tools/run-bundled.mjs infra/v2 status
import { spawnSync } from 'node:child_process';
import { readFileSync, statSync, utimesSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';

const root = dirname(dirname(fileURLToPath(import.meta.url)));
const [project = ''] = process.argv.splice(2, 1);
const index = join(root, '.moult/bundles', `${encodeURIComponent(project)}.json`);

await import(pathToFileURL(currentBundle() ?? rebuild()).href);

/** The bundle's main file, or undefined if it is missing or one of its inputs has changed. */
function currentBundle() {
  try {
    const { folder, main, inputs } = readIndex();
    statSync(main);
    // Marks the bundle as in use, so that another project's rebuild does not remove it.
    utimesSync(folder, new Date(), new Date());
    const isCurrent = Object.entries(inputs).every(
      ([path, mtimeMs]) => statSync(join(root, path)).mtimeMs === mtimeMs,
    );
    return isCurrent ? main : undefined;
  } catch {
    return undefined;
  }
}

function rebuild() {
  const args = [
    '--conditions=@moult/source',
    '--import',
    'tsx',
    'tools/src/bundle/release-main.ts',
    project,
    index,
  ];
  const { status } = spawnSync(process.execPath, args, { cwd: root, stdio: ['ignore', 2, 2] });
  if (status !== 0) process.exit(status ?? 130);
  return readIndex().main;
}

/** @returns {{ folder: string, main: string, inputs: Record<string, number> }} */
function readIndex() {
  return JSON.parse(readFileSync(index, 'utf8'));
}
