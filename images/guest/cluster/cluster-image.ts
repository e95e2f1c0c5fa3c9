import {
  type ImageDefinitionInput,
  recipeFolder,
  type ServiceImageRequest,
  type Source,
} from '@moult/image-builder';

/** The SHA-256 of Debian's arm64 packages, by `PACKAGE VERSION`. `all` marks a package that is the same file on every architecture. */
export type Arm64Packages = Readonly<Record<string, string>>;

/** The name pattern of the requested base image, by default that of the given Debian version. */
export function baseName({ base, architecture }: ServiceImageRequest, debian: number): string {
  return base?.name ?? `debian-${String(debian)}-${architecture === 'arm64' ? 'arm64' : 'amd64'}-*`;
}

/**
 * Adapts a service's x86-64 recipe to a request: the owners of the base, the architecture and the settings.
 *
 * The settings are stored as `/usr/lib/moult/settings.json`. `folder` has two scripts: `apply-settings` merges them into the service's
 * configuration before every start, and `test-settings.sh` validates them on the booted image.
 */
export function clusterImage(
  recipe: ImageDefinitionInput,
  request: ServiceImageRequest,
  service: { readonly folder: string; readonly arm64: Arm64Packages },
): ImageDefinitionInput {
  const { base, architecture, settings } = request;
  const owners = base === undefined ? recipe.base.owners : (base.owners ?? [...recipe.base.owners, 'self']);
  const image: ImageDefinitionInput = {
    ...recipe,
    base: { name: recipe.base.name, owners },
    ...(architecture === 'arm64' && {
      instanceType: 't4g.small',
      sources: (recipe.sources ?? []).map((source) => forArm64(source, service.arm64)),
    }),
  };
  return Object.keys(settings).length === 0 ? image : withSettings(image, settings, service.folder);
}

function forArm64({ name, release, variants }: Source, packages: Arm64Packages): Source {
  return {
    name,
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
  folder: string,
): ImageDefinitionInput {
  return {
    ...image,
    parameters: { ...image.parameters, SETTINGS: sortedJson(settings) },
    folders: { ...image.folders, guest: recipeFolder(import.meta.dirname), service: folder },
    files: [
      ...(image.files ?? []),
      { from: 'service/apply-settings', to: '/usr/lib/moult/apply-settings', mode: 0o755 },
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
