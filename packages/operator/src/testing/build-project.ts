import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { etcd } from '@moult/etcd-probe/service';
import type { ServiceImages } from '@moult/image-builder';
import { onTestFinished } from 'vitest';
import type { BuildContext } from '../commands/build/build-context.js';
import { buildImages } from '../commands/build/build-images.js';
import type { ClusterDefinition } from '../account/settings/define-cluster.js';
import {
  type DefinedCluster,
  type DefinedInvocation,
  resolveDefinedCluster,
} from '../locate/defined-cluster.js';
import { loadClusters } from '../definition/load.js';
import { type PinnedImage, readLockFile } from '../definition/lock-file.js';
import { createTestFrontend } from './test-frontend.js';

/** The account and the effects of a test's `moult build`. */
export type BuildCloud = Pick<BuildContext, 'account' | 'bake' | 'ec2'>;

/** A temporary folder in which `moult build` runs. */
export interface BuildProject {
  readonly folder: string;
  /** A command in this folder, without arguments. */
  readonly invocation: DefinedInvocation;
  /** Writes the configuration file. Each entry overrides keys of an etcd cluster `orders`. */
  define(...clusters: readonly Partial<ClusterDefinition>[]): Promise<void>;
  /** Returns the printed lines. */
  build(
    cloud: BuildCloud,
    environment?: string,
    options?: Readonly<Record<string, unknown>>,
  ): Promise<string>;
  /** Resolves the first cluster in an environment. */
  load(environment: string): Promise<DefinedCluster>;
  pins(cluster?: string): Promise<readonly PinnedImage[]>;
}

const images: ServiceImages = {
  defaultVersion: '3.5.16',
  problems: () => [],
  image: ({ version }) => ({
    name: 'etcd',
    version,
    base: { name: 'debian-12-amd64-*', owners: ['amazon'] },
    // The test provides the image, so any file of the project can stand in for the scripts.
    files: [{ from: 'moult.config.ts', to: '/usr/lib/moult/configure' }],
    tests: [{ script: 'moult.config.ts' }],
  }),
};
const services = [{ name: 'etcd', load: () => Promise.resolve(etcd), images: () => Promise.resolve(images) }];
const orders: ClusterDefinition = {
  name: 'orders',
  service: { name: 'etcd', version: '3.5.16' },
  region: 'eu-north-1',
  environments: { staging: {}, prod: {} },
};

/** Creates a project that is removed after the test. */
export async function buildProject(): Promise<BuildProject> {
  const folder = await mkdtemp(join(tmpdir(), 'moult-build-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const invocation = { args: [], options: {}, environment: {}, services, folder };
  return {
    folder,
    invocation,
    define: (...clusters) => {
      const list = JSON.stringify(clusters.map((one) => ({ ...orders, ...one })));
      const text = `import { defineCluster } from '@moult/moult';\nexport const all = ${list}.map(defineCluster);\n`;
      return writeFile(join(folder, 'moult.config.ts'), text);
    },
    build: async (cloud, environment, options = {}) => {
      const lines: string[] = [];
      const say = (line: string): void => void lines.push(line);
      const { signal } = new AbortController();
      const context = {
        ...cloud,
        say,
        signal,
        frontend: createTestFrontend(),
        now: () => new Date(),
        [Symbol.dispose]: () => undefined,
      };
      await buildImages({
        invocation: { ...invocation, args: ['build'], options },
        environment,
        say,
        frontend: context.frontend,
        open: () => Promise.resolve(context),
      });
      return lines.join('\n');
    },
    load: async (environment) => {
      const [written = orders] = await loadClusters(folder);
      return resolveDefinedCluster(invocation, written, environment);
    },
    pins: async (cluster = 'orders') => Object.values((await readLockFile(folder))[cluster] ?? {}),
  };
}
