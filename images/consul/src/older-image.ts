import type { LoadedDefinition, SourceVariant } from '@moult/image-builder';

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
const installScript = '../shared-1/provision/20-consul.sh';
const condaBranch =
  'conda) tar -xjf "$MOULT_SOURCE_CONSUL_FILE" -C "$work" bin/consul && binary=$work/bin/consul ;;';

/**
 * Returns image v1 with the Consul version to upgrade from to reach `target`; undefined if none is known. The image gets a distinct
 * version, so that commands that look for the newest v1 do not select it. Pure.
 */
export function olderImage(
  { definition, contents }: LoadedDefinition,
  target: string,
): { readonly definition: LoadedDefinition; readonly source: SourceVariant } | undefined {
  const source = predecessors[target];
  if (source === undefined) return undefined;
  const released = contents.get(installScript);
  if (released === undefined) throw new Error(`image ${definition.version} has no ${installScript}`);
  const script = released.toString().replace(/^debian\) /m, (next) => `${condaBranch}\n${next}`);
  const { parameters } = definition;
  return {
    source,
    definition: {
      definition: {
        ...definition,
        version: `${definition.version}-consul-${source.version}`,
        parameters: { ...parameters, PACKAGES: `${parameters['PACKAGES'] ?? ''} bzip2` },
        sources: [{ name: 'consul', variants: [source] }],
      },
      contents: new Map([...contents, [installScript, Buffer.from(script)]]),
    },
  };
}
