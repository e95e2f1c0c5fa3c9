import type { Source, SourceVariant } from '@moult/image-builder/internal';

/** The file that one version is installed from. */
interface PinnedVersion {
  readonly debian?: number;
  readonly url?: string;
  readonly package?: string;
  readonly maven?: string;
  readonly sha256: string;
}

/** The keys of a description's `create` that its image depends on. The package `@moult/described-service` validates and documents them. */
interface Creation {
  readonly defaultVersion: string;
  readonly debian?: number;
  readonly download?: {
    readonly url: string;
    readonly checksums: string;
    readonly signature?: {
      readonly url: string;
      readonly keys: string;
      readonly fingerprints: readonly string[];
    };
  };
  readonly versions?: Readonly<Record<string, PinnedVersion>>;
  readonly files?: Readonly<Record<string, string>>;
  readonly install: string;
  readonly test?: string;
  readonly bootstrap?: string;
  readonly configure?: string;
  readonly start: string;
  readonly initialize?: string;
  readonly stopSignal?: string;
  readonly stopTimeout?: string;
  readonly ports: { readonly peers: readonly number[]; readonly clients?: readonly number[] };
  readonly secrets?: readonly string[];
  readonly certificates?: boolean;
  readonly usesNodeRole?: boolean;
  readonly login?: { readonly password: string };
  readonly applications?: { readonly issue: string; readonly revoke: string; readonly list: string };
  readonly reservedSettings?: readonly string[];
  readonly rejoin?: { readonly remove?: string; readonly prepare?: string; readonly finish?: string };
}

/** A service that a YAML file describes. */
export interface DescribedService {
  readonly name: string;
  readonly create: Creation;
  /** The pattern of a file that a member with data has, relative to its data directory. */
  readonly openFile: string;
  /** Whether the user edits the description. A shipped one changes with Moult, like the recipe of a built-in service. */
  readonly isOwn: boolean;
}

/**
 * The texts from which one version's image is built: `debian`, `download` (JSON), `node` (shell variables), `stopSignal`, `stopTimeout`,
 * `nodeRole`, each script under `create.KEY`, and each file under `files.NAME`. The ports, `certificates` and `rejoin` let a plan see what the image
 * expects. This is a stored format, because it is recorded with the definition.
 */
export type Recipe = Readonly<Record<string, string>>;

const suites: Readonly<Record<number, string>> = { 12: 'bookworm', 13: 'trixie' };

/** The recipe of one version, or undefined if the description has no download for it. Pure. */
export function buildRecipe(
  { name, create, openFile }: DescribedService,
  version: string,
): Recipe | undefined {
  const source = findSource(name, create, version);
  if (source === undefined) return undefined;
  const { secrets = [], certificates = false, stopSignal, stopTimeout = '5m', rejoin, files = {} } = create;
  const variables = {
    service: name,
    data_pattern: openFile === '.' ? '*' : openFile,
    generated_secrets: secrets.join(' '),
    has_certificates: certificates ? 'yes' : 'no',
    can_rejoin: rejoin === undefined ? 'no' : 'yes',
    ...listLoginVariables(create),
  };
  return {
    debian: String(findDebian(create, version)),
    download: JSON.stringify(source),
    // The description's schema allows no quote in these values.
    node: Object.entries(variables)
      .map(([key, value]) => `${key}='${value}'\n`)
      .join(''),
    ...(stopSignal !== undefined && { stopSignal }),
    stopTimeout,
    ...(create.usesNodeRole === false && { nodeRole: 'denied' }),
    peerPorts: create.ports.peers.join(' '),
    clientPorts: (create.ports.clients ?? []).join(' '),
    certificates: variables.has_certificates,
    rejoin: variables.can_rejoin,
    ...listScripts(create),
    ...Object.fromEntries(Object.entries(files).map(([file, text]) => [`files.${file}`, text])),
  };
}

/** Only a description with `applications` can lose its shared login. The recipes of all others must not change. */
function listLoginVariables({ login, applications }: Creation): Readonly<Record<string, string>> {
  return login === undefined || applications === undefined ? {} : { shared_secret: login.password };
}

function listScripts({
  install,
  test,
  bootstrap,
  configure,
  start,
  initialize,
  rejoin = {},
  applications,
}: Creation): Recipe {
  const scripts = {
    install,
    test,
    bootstrap,
    configure,
    start,
    initialize,
    'rejoin.remove': rejoin.remove,
    'rejoin.prepare': rejoin.prepare,
    'rejoin.finish': rejoin.finish,
    'applications.issue': applications?.issue,
    'applications.revoke': applications?.revoke,
    'applications.list': applications?.list,
  };
  return Object.fromEntries(
    Object.entries(scripts).flatMap(([key, text]) => (text === undefined ? [] : [[`create.${key}`, text]])),
  );
}

function findDebian({ versions = {}, debian = 13 }: Creation, version: string): number {
  return versions[version]?.debian ?? debian;
}

/** A pinned URL replaces the publisher's download. Other pinned files of the same release series are its fallbacks. */
function findSource(name: string, create: Creation, version: string): Source | undefined {
  const { download, versions = {} } = create;
  const pinned = versions[version];
  const debian = findDebian(create, version);
  if (download === undefined || pinned?.url !== undefined)
    return pinned && { name, variants: [toVariant(version, pinned, debian)] };
  const series = version.replace(/\d+$/, '');
  const fallbacks = Object.entries(versions)
    .filter(([other]) => other.startsWith(series) && findDebian(create, other) === debian)
    .toSorted(([one], [other]) => Number(other === version) - Number(one === version));
  return {
    name,
    release: toRelease(download, version),
    variants: fallbacks.map(([other, file]) => toVariant(other, file, debian)),
  };
}

function toRelease(
  { url, checksums, signature }: NonNullable<Creation['download']>,
  version: string,
): Source['release'] {
  const fill = (template: string): string => template.replaceAll('{version}', version);
  const release = { version, url: fill(url), checksums: fill(checksums) };
  if (signature === undefined) return release;
  const [fingerprint = '', ...otherFingerprints] = signature.fingerprints.map((one) => one.toUpperCase());
  const fileSignature = { url: fill(signature.url), keyUrl: signature.keys, fingerprint, otherFingerprints };
  return { ...release, fileSignature };
}

function toVariant(version: string, pinned: PinnedVersion, debian: number): SourceVariant {
  const sha256 = pinned.sha256.toLowerCase();
  if (pinned.url !== undefined) return { kind: 'url', version, url: pinned.url, sha256 };
  if (pinned.maven !== undefined)
    return { kind: 'maven', version, artifacts: parseJars(pinned.maven), sha256 };
  const [name = '', packageVersion = '', architecture = 'amd64'] = (pinned.package ?? '').split(/[=/]/);
  const suite = suites[debian] ?? '';
  return { kind: 'debian', version, suite, package: name, packageVersion, architecture, sha256 };
}

function parseJars(list: string): Readonly<Record<string, string>> {
  const lines = [...list.matchAll(/^\s*([0-9a-f]{64})\s+(\S+)/gm)];
  return Object.fromEntries(lines.map(([, sha256 = '', id = '']) => [id, sha256]));
}
