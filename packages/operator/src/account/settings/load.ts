import { join } from 'node:path';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import { z } from 'zod';
import { readTextFile } from '../read-text-file.js';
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
  /** The settings that the file exports outside any cluster definition, not yet validated. */
  readonly settings: unknown;
  /** The results of `defineCluster`, unvalidated. */
  readonly clusters: readonly ClusterDefinition[];
}

/**
 * Reads the settings that a folder's `moult.config.ts` exports outside any cluster definition. A missing file counts as empty.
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
  const source = await readTextFile(path, longestMiB).catch((cause: unknown) => {
    if (cause instanceof Error && 'code' in cause && cause.code === 'ENOENT') return null;
    throw unreadable(cause);
  });
  if (source === null) return { settings: {}, clusters: [] };
  try {
    // The TypeScript loader is imported lazily, because most folders have no configuration file.
    const { createJiti } = await import('jiti');
    // Supplies Moult's packages as virtual modules, so that the file loads even where Moult is not installed, as in a copy of another Git
    // revision.
    const virtualModules = Object.fromEntries(ownPackages.map((name) => [name, { defineCluster }]));
    const loader = createJiti(import.meta.url, { virtualModules, moduleCache: false });
    return splitExports(await loader.evalModule(source, { filename: path, async: true }));
  } catch (cause) {
    throw unreadable(cause);
  }
}

/**
 * Separates a configuration file's cluster definitions from its plain settings. In a file without definitions, the default export, or else
 * the named exports, are the settings.
 */
function splitExports(module: unknown): ConfigModule {
  const exported: Readonly<Record<string, unknown>> = typeof module === 'object' ? { ...module } : {};
  const clusters = [...new Set(Object.values(exported).flat().filter(isClusterDefinition))];
  const { default: main } = exported;
  if (clusters.length === 0) return { settings: main ?? module, clusters };
  return { settings: main === undefined || [main].flat().some(isClusterDefinition) ? {} : main, clusters };
}

/** Size limit of the configuration file (MiB), far more than a hand-written file needs. */
const longestMiB = 16;

function unreadable(cause: unknown): ConfigUnreadable {
  return new ConfigUnreadable(`${configFileName} cannot be read: ${errorMessage(cause)}`, { cause });
}
