import type { ImageDefinitionInput } from '@moult/image-builder';
import { recipeFolder, type ServiceImageRequest, type Source } from '@moult/image-builder/internal';
import { watchFiles } from './volume-watch.js';

/** The SHA-256 of Debian's arm64 packages, by `PACKAGE VERSION`. `all` marks a package that is the same file on every architecture. */
export type Arm64Packages = Readonly<Record<string, string>>;

/** The name pattern of the requested base image, by default that of the Debian release `usual`. */
export function baseName(request: ServiceImageRequest, usual: number): string {
  const { base, architecture, debian = usual } = request;
  return base?.name ?? `debian-${String(debian)}-${architecture === 'arm64' ? 'arm64' : 'amd64'}-*`;
}

/**
 * Adapts a service's x86-64 recipe to a request: the owners of the base, the architecture, the archive, the node's role and the settings.
 * The image also keeps a copy of the service's log on the data volume, and tests that volume for stalls.
 *
 * The settings are stored as `/usr/lib/moult/settings.json`. `folder` has two scripts: `apply-settings` merges them into the service's
 * configuration before every start, and `test-settings.sh` validates them on the booted image. With `kernel`, it also has
 * the file of that name (`true`: `kernel.conf`), which `tune-kernel` applies before every start.
 */
export function clusterImage(
  recipe: ImageDefinitionInput,
  request: ServiceImageRequest,
  service: { readonly folder: string; readonly arm64: Arm64Packages; readonly kernel?: string | true },
): ImageDefinitionInput {
  const { base, architecture, settings, usesNodeRole } = request;
  const isDenial = ({ to }: { readonly to: string }): boolean =>
    to.endsWith(`/${recipe.name}.service.d/deny-role.conf`);
  const owners = base === undefined ? recipe.base.owners : (base.owners ?? [...recipe.base.owners, 'self']);
  const image: ImageDefinitionInput = {
    ...recipe,
    base: { name: recipe.base.name, owners },
    folders: { ...recipe.folders, guest: recipeFolder(import.meta.dirname), service: service.folder },
    files: [
      ...(recipe.files ?? []).filter((file) => usesNodeRole !== true || !isDenial(file)),
      { from: 'guest/save-log', to: '/usr/lib/moult/save-log', mode: 0o755 },
      { from: 'guest/save-log.conf', to: '/etc/systemd/system/moult-data.service.d/save-log.conf' },
      { from: 'guest/moult-log.service', to: '/etc/systemd/system/moult-log.service' },
      ...watchFiles,
    ],
    ...(architecture === 'arm64' && {
      instanceType: 't4g.small',
      sources: (recipe.sources ?? []).map((source) => forArm64(source, service.arm64)),
    }),
  };
  const sourced = withSource(image, request);
  const tuned = service.kernel === undefined ? sourced : withKernelSettings(sourced, service.kernel);
  return Object.keys(settings).length === 0 ? tuned : withSettings(tuned, settings);
}

/** Replaces the publisher's archive with `service.source` in every source that uses it. No fallback remains. */
export function withSource(
  image: ImageDefinitionInput,
  { source, version }: ServiceImageRequest,
): ImageDefinitionInput {
  const { sources = [] } = image;
  const published = sources.find(({ name }) => name === image.name)?.release?.url;
  if (source === undefined || published === undefined) return image;
  const variants = [{ kind: 'url', version, ...source }] as const;
  return {
    ...image,
    sources: sources.map((one) => (one.release?.url === published ? { name: one.name, variants } : one)),
  };
}

function withKernelSettings(image: ImageDefinitionInput, file: string | true): ImageDefinitionInput {
  return {
    ...image,
    files: [
      ...(image.files ?? []),
      { from: `service/${file === true ? 'kernel.conf' : file}`, to: '/usr/lib/moult/kernel.conf' },
      { from: 'guest/tune-kernel', to: '/usr/lib/moult/tune-kernel', mode: 0o755 },
      { from: 'guest/tune-kernel.conf', to: `/etc/systemd/system/${image.name}.service.d/moult-kernel.conf` },
    ],
  };
}

function forArm64({ release, variants, ...rest }: Source, packages: Arm64Packages): Source {
  return {
    ...rest,
    release: release && { ...release, url: release.url.replace(/(?<=linux[-_])amd64/, 'arm64') },
    variants: variants.flatMap((variant) => {
      if (variant.kind !== 'debian') return [];
      const sha256 = packages[`${variant.package} ${variant.packageVersion}`];
      if (sha256 === undefined) return [];
      return [sha256 === 'all' ? variant : { ...variant, architecture: 'arm64', sha256 }];
    }),
  };
}

function withSettings(
  image: ImageDefinitionInput,
  settings: ServiceImageRequest['settings'],
): ImageDefinitionInput {
  return {
    ...image,
    parameters: { ...image.parameters, SETTINGS: sortedJson(settings) },
    files: [
      ...(image.files ?? []),
      { from: 'service/apply-settings', to: '/usr/lib/moult/apply-settings', mode: 0o755 },
      { from: 'guest/as-test-node', to: '/usr/lib/moult/as-test-node', mode: 0o755 },
      { from: 'guest/settings.conf', to: `/etc/systemd/system/${image.name}.service.d/settings.conf` },
    ],
    provision: [...(image.provision ?? []), { script: 'guest/store-settings.sh', deadlineSeconds: 60 }],
    tests: [...image.tests, { script: 'service/test-settings.sh' }],
  };
}

/** The order of keys must not change the image's digest. */
function sortedJson(value: unknown): string {
  return JSON.stringify(value, (_key, inner: unknown) =>
    inner !== null && typeof inner === 'object' && !Array.isArray(inner)
      ? Object.fromEntries(Object.entries(inner).sort(([one], [other]) => (one < other ? -1 : 1)))
      : inner,
  );
}
