import { readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { errorMessage } from '@moult/rolling-upgrade';
import { z } from 'zod';
import { type ClusterDefinition, defineCluster, isClusterDefinition } from './define-cluster.js';
import type { Layers } from './merge.js';

/** The name of the configuration file. */
export const configFileName = 'moult.config.ts';

/** The configuration file could not be read; the message names it. */
export class ConfigUnreadable extends Error {
  override readonly name = 'ConfigUnreadable';
}

/** The packages that `defineCluster` is imported from, depending on how Moult was installed. */
const ownPackages = ['@moult/moult', '@moult/source'];

/** The exports of a configuration file. */
export interface ConfigModule {
  /** The flat settings, unvalidated. */
  readonly settings: unknown;
  /** The results of `defineCluster`, unvalidated. */
  readonly clusters: readonly ClusterDefinition[];
}

/**
 * Reads the flat settings of a folder's `moult.config.ts`. A missing file counts as empty.
 * @throws {ConfigUnreadable} if it does not compile, throws, or exports no object.
 */
export async function loadConfigFile(folder: string): Promise<Layers['file']> {
  const values = z.record(z.string(), z.unknown()).safeParse((await importConfigFile(folder)).settings);
  if (!values.success) throw new ConfigUnreadable(`${configFileName} must export an object by default.`);
  return { name: configFileName, values: values.data };
}

/**
 * Evaluates a folder's `moult.config.ts`. A missing file counts as empty.
 * @throws {ConfigUnreadable} if it does not compile, or throws.
 */
export async function importConfigFile(folder: string): Promise<ConfigModule> {
  const path = join(folder, configFileName);
  const start = await startOf(path).catch((cause: unknown) => {
    if (cause instanceof Error && 'code' in cause && cause.code === 'ENOENT') return null;
    throw unreadable(cause);
  });
  if (start === null) return { settings: {}, clusters: [] };
  const [first = 0, second = 0] = start;
  // The TypeScript loader reads only UTF-8, and would report an invisible character.
  if (first + second === 0xff + 0xfe)
    throw new ConfigUnreadable(`${configFileName} is saved in UTF-16; save it in UTF-8.`);
  try {
    // Imported lazily: most folders have no configuration file.
    const { createJiti } = await import('jiti');
    // The file loads even where Moult is not installed beside it, as in an export of another revision.
    const virtualModules = Object.fromEntries(ownPackages.map((name) => [name, { defineCluster }]));
    const loader = createJiti(import.meta.url, { virtualModules, moduleCache: false });
    return splitExports(await loader.import(path));
  } catch (cause) {
    throw unreadable(cause);
  }
}

/** A file without cluster definitions is flat: its default export, or else its named exports, are the settings. */
function splitExports(module: unknown): ConfigModule {
  const exported: Readonly<Record<string, unknown>> = typeof module === 'object' ? { ...module } : {};
  const clusters = [...new Set(Object.values(exported).flat().filter(isClusterDefinition))];
  const { default: main } = exported;
  if (clusters.length === 0) return { settings: main ?? module, clusters };
  return { settings: main === undefined || [main].flat().some(isClusterDefinition) ? {} : main, clusters };
}

/** Far more than a hand-written file needs. */
const longestMiB = 16;

async function startOf(path: string): Promise<Buffer> {
  if ((await stat(path)).size > longestMiB * 1024 * 1024)
    throw new Error(`it is longer than ${longestMiB} MiB`);
  return readFile(path);
}

function unreadable(cause: unknown): ConfigUnreadable {
  return new ConfigUnreadable(`${configFileName} cannot be read: ${errorMessage(cause)}`, { cause });
}
