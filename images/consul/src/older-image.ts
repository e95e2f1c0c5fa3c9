import type { LoadedDefinition, SourceVariant } from '@moult/image-builder/internal';

/**
 * The Consul version to upgrade from, by the target image's version. Each has one source and no fallback: 1.9.17 to 1.8.7 would be a
 * downgrade, and 1.7.3 to 1.10.1 would exceed the two minor versions that Consul supports.
 */
const predecessors: Readonly<Record<string, SourceVariant>> = {
  '1.10.1': {
    kind: 'url',
    version: '1.9.17',
    url: 'https://releases.hashicorp.com/consul/1.9.17/consul_1.9.17_linux_amd64.zip',
    // As recorded in the Hermit package manager's manifest of Consul.
    sha256: 'c0081c0cfc693a4ded45b6a6e0b8679ddc84f6a3659d678ed9742901f39d5e17',
  },
  '1.8.7': {
    kind: 'conda',
    version: '1.7.3',
    package: 'consul',
    build: 'h375a9b1_0',
    sha256: '5c607f76479bf0f838ab7af294e2c8c8bc84cb7a0eb8f04ea86903642712a116',
  },
};

/** The install script. It is frozen, so the conda source is supported by adding a `case` branch to a copy of it. */
const installScript = '../recipe/provision/20-consul.sh';
const condaBranch =
  'conda) tar -I lbzip2 -xf "$MOULT_SOURCE_CONSUL_FILE" -C "$work" bin/consul && binary=$work/bin/consul ;;';

/** The starting images of the default rehearsal. Each has a distinct version, so that commands that look for the newest v1 ignore it. */
interface StartingImages {
  /** The image with the older Consul. */
  readonly definition: LoadedDefinition;
  readonly source: SourceVariant;
  /** The image with the target's own Consul, for when `source` cannot be downloaded. */
  readonly fallback: LoadedDefinition;
}

/** Returns image v1 on Debian 12, with the Consul version to upgrade from to reach `target`; undefined if none is known. Pure. */
export function olderImage(v1: LoadedDefinition, target: string): StartingImages | undefined {
  const source = predecessors[target];
  const targetSource = v1.definition.sources
    .flatMap(({ variants }) => variants)
    .find(({ version }) => version === target);
  if (source === undefined || targetSource === undefined) return undefined;
  return { source, definition: deriveImage(v1, source), fallback: deriveImage(v1, targetSource) };
}

function deriveImage({ definition, contents }: LoadedDefinition, source: SourceVariant): LoadedDefinition {
  const released = contents.get(installScript);
  if (released === undefined) throw new Error(`image ${definition.version} has no ${installScript}`);
  const script = released.toString().replace(/^debian\) /m, (next) => `${condaBranch}\n${next}`);
  const { parameters } = definition;
  return {
    definition: {
      ...definition,
      version: `${definition.version}-consul-${source.version}`,
      // A first run must not depend on Debian 11, whose packages are being removed from Debian's mirrors.
      base: { ...definition.base, name: 'debian-12-amd64-*' },
      // Only Debian 11 needs this script, because its curl cannot sign AWS requests.
      files: definition.files.filter(({ to }) => to !== '/usr/lib/moult/signing.sh'),
      parameters: { ...parameters, PACKAGES: `${parameters['PACKAGES'] ?? ''} lbzip2` },
      sources: [{ name: 'consul', variants: [source] }],
    },
    contents: new Map([...contents, [installScript, Buffer.from(script)]]),
  };
}
