import { listServices } from '@moult/cli/internal';
import type { ServiceImages } from '@moult/image-builder';
import type { LoadedDefinition } from '@moult/image-builder/internal';
import {
  BuildLog,
  obtainAll,
  provision,
  readPublisherKey,
  upload,
} from '@moult/image-builder/internal/build-steps';
import { checkDefinition, resolveDefinedCluster, buildImageDefinition } from '@moult/operator/internal';
import { vi } from 'vitest';
import { createFolder, hash } from './archives.js';
import type { Layout } from './layout.js';
import { debianMirror } from './postgres-layout.js';
import { createSmallRoot } from './small-root.js';

/** An image definition with its verified sources. */
export type Downloaded = Pick<Parameters<typeof upload>[1], 'loaded' | 'sources'>;

/** Loads the recipe that `moult init` uses for a service. */
export async function loadRecipe(service: string): Promise<ServiceImages> {
  const images = await listServices(import.meta.dirname)
    .find(({ name }) => name === service)
    ?.images?.();
  if (images === undefined) throw new Error(`${service} has no recipe.`);
  return images;
}

/** Resolves a cluster's definition to that of its image, as `moult build` does. With `substitute`, it does so as a rehearsal. */
export async function defineImage(
  service: { readonly name: string; readonly version: string },
  { substitute = false }: { readonly substitute?: boolean } = {},
): Promise<LoadedDefinition> {
  const folder = await createFolder();
  const invocation = { args: [], options: {}, environment: {}, services: listServices(folder), folder };
  const written = checkDefinition({ name: service.name, service, environments: { prod: {} } });
  const cluster = await resolveDefinedCluster(invocation, written, 'prod');
  return buildImageDefinition(cluster, await loadRecipe(service.name), { folder, substitute });
}

/** Replaces the publisher's key and checksums with the test's. A recipe's pin that differs from the layout's record remains, and fails. */
export function injectTrust(
  loaded: LoadedDefinition,
  { signing, pinned = {} }: Pick<Layout, 'signing' | 'pinned'>,
): LoadedDefinition {
  const replace = (field: string, value: unknown): unknown => {
    if (typeof value !== 'string') return value;
    const file = pinned[value];
    if (file !== undefined) return hash(file);
    if (signing === undefined) return value;
    if (field === 'key' && readPublisherKey(value)?.fingerprint === signing.replaces)
      return signing.signer.key;
    return value === signing.replaces ? signing.signer.fingerprint : value;
  };
  const { definition, lock } = loaded;
  const replaced = JSON.parse(JSON.stringify({ definition, lock }, replace)) as Partial<LoadedDefinition>;
  return { ...loaded, ...replaced };
}

/** Downloads and verifies an image's sources, with an empty cache and no program on the PATH. */
export async function download(loaded: LoadedDefinition): Promise<Downloaded> {
  const path = process.env['PATH'];
  vi.stubEnv('PATH', await createFolder());
  try {
    const sources = await obtainAll(loaded, {
      cacheDir: await createFolder(),
      environment: { MOULT_DEBIAN_MIRROR: debianMirror },
      watch: () => undefined,
    });
    return { loaded, sources };
  } finally {
    vi.stubEnv('PATH', path);
  }
}

/** Runs every provisioning script that reads a source, unchanged, and returns the folder of the resulting root file system. */
export async function unpack({ loaded, sources }: Downloaded): Promise<string> {
  const scripts = loaded.definition.provision.filter(({ script }) =>
    loaded.contents.get(script)?.includes('MOULT_SOURCE_'),
  );
  const definition = { ...loaded.definition, installsUpdates: false, provision: scripts };
  const root = await createFolder();
  const machine = await createSmallRoot(root);
  await using log = new BuildLog(root, 'provision.log');
  const work = { loaded: { ...loaded, definition }, sources, log, environment: {}, watch: () => undefined };
  await upload(machine, work);
  await provision(machine, work);
  return root;
}
