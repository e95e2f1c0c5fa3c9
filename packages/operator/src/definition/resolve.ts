import { createHash } from 'node:crypto';
import { readFile, stat } from 'node:fs/promises';
import { resolve } from 'node:path';
import { readableBy, readerAt } from '@moult/image-builder/internal';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import type { ClusterDefinition, ImageOptions } from '../account/settings/define-cluster.js';
import { type PinnedImage, readLockFile } from './lock-file.js';
import { findCopyDestination, type Place, type Places } from './places.js';
import { invalidDefinition, type Problem, resolvedProblems } from './problems.js';
import {
  type ClusterSource,
  recipeDigest,
  type ResolvedCluster,
  type ResolvedFile,
  type ResolvedImage,
} from './resolved.js';
import { accessOptionKeys, type AccessOptions, isPlainObject } from './settings.js';

/**
 * Size limit of a file that is added to an image (MiB), because each is held in memory and stored in the state bucket. A script should
 * download anything larger.
 */
const maxFileMiB = 64;

/** A cluster as `moult.config.ts` now defines it, with the overrides of one environment applied. */
export interface ClusterTarget extends ClusterSource {
  /** The environment's name; null for the base definition without any environment's overrides. */
  readonly environment: string | null;
  readonly access: AccessOptions;
  /** Where all environments of the cluster are. Absent for a cluster that a rehearsal has derived. */
  readonly places?: Places;
  readonly requireRehearsal: boolean;
  /** The name under which `moult adopt` recorded the cluster; null if it is not adopted. */
  readonly adopted: string | null;
  /** The absolute path of the folder with the image's files and the lock file. */
  readonly imageFolder: string;
  /** The image that the lock file pins for this definition; null if there is none. */
  readonly pinned: PinnedImage | null;
}

/**
 * Applies an environment's overrides and the defaults, and reads the image's files and the lock file. `folder` is the directory of
 * `moult.config.ts`. `readRecipe` returns the user's own recipe for a cluster that Moult creates, if there is one.
 * @throws {CommandFailed} with exit code 1, listing all validation errors.
 */
export async function resolveCluster(
  written: ClusterDefinition,
  environment: string | null,
  folder: string,
  readRecipe?: (definition: ResolvedCluster) => Promise<ResolvedImage['recipe']>,
): Promise<ClusterTarget> {
  const overrides = environment === null ? {} : written.environments[environment];
  const options = merge(written, overrides) as ClusterDefinition;
  const where = environment === null ? written.name : `${written.name} in ${environment}`;
  const imageFolder = resolve(folder, options.image?.folder ?? '.');
  const { image, contents } = await readImage(options.image ?? {}, imageFolder, where);
  const { access, adopted, requireRehearsal } = placeOf(options);
  const plain = withDefaults(options, image);
  const place = { environment: environment ?? 'default', access, isAdopted: adopted !== null };
  const places = listPlaces(written);
  const problems = [
    ...resolvedProblems(plain, place),
    ...inheritedSourceProblems(written, options),
    ...copyProblems(places, environment, access),
  ];
  if (problems.length > 0) throw invalidDefinition(where, problems);
  const recipe = adopted === null ? await readRecipe?.(plain) : undefined;
  return {
    ...(await withPin(recipe === undefined ? plain : { ...plain, image: { ...image, recipe } }, imageFolder)),
    contents,
    environment,
    access,
    places,
    requireRehearsal,
    adopted,
    imageFolder,
  };
}

/** An archive holds one version, so an environment with another version cannot inherit it. */
function inheritedSourceProblems(
  { service: base }: ClusterDefinition,
  { service }: ClusterDefinition,
): readonly Problem[] {
  // A suffix may select a mode of the same release.
  const isSameRelease = base.version.split('+')[0] === service.version.split('+')[0];
  if (isSameRelease || base.source === undefined || base.source !== service.source) return [];
  const message = `is the archive of ${base.version}: give this environment one for ${service.version}`;
  return [{ key: 'service.source', message }];
}

function copyProblems(places: Places, environment: string | null, access: AccessOptions): readonly Problem[] {
  const destination = environment === null ? null : findCopyDestination(places, environment, access);
  return destination?.kind === 'invalid' ? [{ key: 'backup.copyTo', message: destination.because }] : [];
}

function listPlaces(written: ClusterDefinition): Places {
  return new Map(
    Object.entries(written.environments).map(([name, overrides]) => {
      // The destination does not inherit a `copyTo` that names itself.
      const base = written.backup?.copyTo === name ? merge(written, { backup: { copyTo: false } }) : written;
      return [name, merge(base, overrides) as Place];
    }),
  );
}

async function withPin(
  plain: ResolvedCluster,
  folder: string,
): Promise<Pick<ClusterTarget, 'definition' | 'pinned'>> {
  const pinned = (await readLockFile(folder))[plain.name]?.[recipeDigest(plain)] ?? null;
  const refreshed = pinned?.refreshed;
  return {
    pinned,
    definition: refreshed === undefined ? plain : { ...plain, image: { ...plain.image, refreshed } },
  };
}

/**
 * Resolves only the options for reaching a cluster, such as its region, with placeholders for the rest. It reads no file, and is for
 * commands that use the definition stored in the state bucket. Pure.
 */
export function resolveAccess(
  written: ClusterDefinition,
  environment: string,
  folder: string,
): ClusterTarget {
  const options = merge(written, written.environments[environment]) as ClusterDefinition;
  const definition = withDefaults(options, { architecture: 'x86_64', files: [], scripts: [], tests: [] });
  return {
    ...placeOf(options),
    places: listPlaces(written),
    definition,
    contents: new Map(),
    environment,
    imageFolder: folder,
    pinned: null,
  };
}

function placeOf(options: ClusterDefinition): Pick<ClusterTarget, 'access' | 'adopted' | 'requireRehearsal'> {
  const { requireRehearsal = false, adopted = null } = options;
  const access = Object.fromEntries(
    accessOptionKeys.flatMap((key) => (key in options ? [[key, options[key]]] : [])),
  );
  return { access, adopted, requireRehearsal };
}

/** Objects are merged key by key, except `service.source`. Any other override replaces the value. */
function merge(base: unknown, override: unknown, path = ''): unknown {
  if (path === '.service.source' || !isPlainObject(base) || !isPlainObject(override)) return override ?? base;
  const keys = Object.keys({ ...base, ...override });
  return Object.fromEntries(keys.map((key) => [key, merge(base[key], override[key], `${path}.${key}`)]));
}

function withDefaults(options: ClusterDefinition, image: ResolvedImage): ResolvedCluster {
  const { name, service, volume, monitoring, permissionsBoundary } = options;
  const { nodes = 3, clients = [], tags = {}, authentication = true, strategy = 'swap' } = options;
  return {
    name,
    service: resolveService(service),
    image,
    nodes,
    instanceType: options.instanceType ?? (image.architecture === 'arm64' ? 't4g.small' : 't3.small'),
    volume: { sizeGiB: 8, type: 'gp3', ...volume },
    network: resolveNetwork(options.network),
    clients,
    tags,
    monitoring: monitoringOf(monitoring),
    authentication,
    strategy,
    ...(permissionsBoundary === undefined ? {} : { permissionsBoundary }),
    ...resolveDatabaseKeys(options),
  };
}

/** Neither the order of the extensions nor a key with its default value changes a digest. */
function resolveService({
  extensions = [],
  usesNodeRole = false,
  ...service
}: ClusterDefinition['service']): ResolvedCluster['service'] {
  return {
    settings: {},
    ...service,
    ...(usesNodeRole && { usesNodeRole }),
    ...(extensions.length > 0 && { extensions: [...new Set(extensions)].sort() }),
  };
}

/** An empty list of names is left out, so that it changes no digest. */
function resolveNetwork({
  certificateNames = [],
  ...network
}: ClusterDefinition['network'] = {}): ResolvedCluster['network'] {
  return {
    ...network,
    ...(certificateNames.length > 0 && { certificateNames: [...new Set(certificateNames)] }),
  };
}

/** A key that is empty or turned off is left out, so that it changes no digest. */
function resolveDatabaseKeys({
  clusterSettings = {},
  logicalSlots = {},
  pointInTimeRecovery: recovery = false,
}: ClusterDefinition): Pick<ResolvedCluster, 'clusterSettings' | 'logicalSlots' | 'pointInTimeRecovery'> {
  const defaults = { retentionDays: 14, baseBackupHours: 24 };
  return {
    ...(Object.keys(clusterSettings).length > 0 && { clusterSettings }),
    ...(Object.keys(logicalSlots).length > 0 && { logicalSlots }),
    ...(recovery !== false && { pointInTimeRecovery: { ...defaults, ...(recovery !== true && recovery) } }),
  };
}

function monitoringOf({
  policies = [],
  ports = [],
}: ClusterDefinition['monitoring'] = {}): ResolvedCluster['monitoring'] {
  return { policies: [...new Set(policies)], ports: ports.map((port) => ({ protocol: 'tcp', ...port })) };
}

async function readImage(
  options: ImageOptions,
  folder: string,
  where: string,
): Promise<{ readonly image: ResolvedImage; readonly contents: ClusterSource['contents'] }> {
  const { base, debian, architecture = 'x86_64', files = [], scripts = [], tests = [] } = options;
  const contents = new Map<string, Buffer>();
  const read = async (from: string, key: string, to?: string): Promise<ResolvedFile> => {
    const saved = await readLimited(resolve(folder, from)).catch((error: unknown) => {
      throw invalidDefinition(where, [{ key, message: `${from} cannot be read: ${errorMessage(error)}` }]);
    });
    // Normalizes line ends as the image builder does, so that CRLF in a script does not change the image's digest.
    const bytes = readableBy(to === undefined ? 'interpreter' : readerAt(to, saved), saved);
    const sha256 = createHash('sha256').update(bytes).digest('hex');
    contents.set(sha256, bytes);
    return { from, sha256 };
  };
  const readAll = (paths: readonly string[], key: string): Promise<readonly ResolvedFile[]> =>
    Promise.all(paths.map((from, at) => read(from, `image.${key}[${String(at)}]`)));
  const image: ResolvedImage = {
    ...(base === undefined ? {} : { base }),
    ...(debian === undefined ? {} : { debian }),
    ...selectAdoptedImage(options),
    architecture,
    files: await Promise.all(
      files.map(async ({ from, to, mode = 0o644 }, at) => ({
        ...(await read(from, `image.files[${String(at)}].from`, to)),
        to,
        mode,
      })),
    ),
    scripts: await readAll(scripts, 'scripts'),
    tests: await readAll(tests, 'tests'),
  };
  return { image, contents };
}

async function readLimited(path: string): Promise<Buffer> {
  const found = await stat(path);
  if (!found.isFile()) throw new Error('it is not a file; list each file of a folder');
  if (found.size > maxFileMiB * 2 ** 20)
    throw new Error(`it is larger than ${String(maxFileMiB)} MiB; download it in a script`);
  return readFile(path);
}

/** The keys that name the image of an adopted cluster. */
function selectAdoptedImage({ id, templateVersion, launchConfiguration }: AdoptedImage): AdoptedImage {
  return {
    ...(id === undefined ? {} : { id }),
    ...(templateVersion === undefined ? {} : { templateVersion }),
    ...(launchConfiguration === undefined ? {} : { launchConfiguration }),
  };
}

type AdoptedImage = Pick<ResolvedImage, 'id' | 'launchConfiguration' | 'templateVersion'>;
