import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type LocalRegistry, startRegistry } from '../workspace/registry.js';
import { createScratchWorkspace } from '../workspace/scratch.js';

/**
 * Starts an npm registry on loopback, and publishes every public package of this checkout to it. Throws an Error with the output if that
 * fails.
 */
export async function publishHere(): Promise<LocalRegistry> {
  await using scratch = await createScratchWorkspace({ built: true });
  const registry = await startRegistry();
  await writeFile(join(scratch.root, '.npmrc'), registry.npmrc, { flag: 'a' });
  const { exitCode, all } = await scratch.run('nx', ['release', 'publish', `--registry=${registry.url}`]);
  if (exitCode === 0) return registry;
  await registry[Symbol.asyncDispose]();
  throw new Error(`The packages of this checkout cannot be published: ${all}`);
}
