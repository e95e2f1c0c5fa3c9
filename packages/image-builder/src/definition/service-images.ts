import type { ImageDefinitionInput } from './definition.js';
import type { SourceLock } from './source-lock.js';

/** The image options that a cluster definition sets for its service. */
export interface ServiceImageRequest {
  /** The exact version of the service. */
  readonly version: string;
  /** Entries of the service's own configuration. */
  readonly settings: Readonly<Record<string, unknown>>;
  /** Replaces the publisher's archive. A local file has a `file:` URL. */
  readonly source?: { readonly url: string; readonly sha256: string } | undefined;
  /** The names of the extensions to install: lower case, sorted and distinct. */
  readonly extensions?: readonly string[] | undefined;
  /** The major version whose data the image can convert. */
  readonly upgradeFrom?: number | undefined;
  /** Whether the service's user may use the node's IAM role. */
  readonly usesNodeRole?: boolean | undefined;
  /** The Debian release. With `base`, it is the release from which that image derives. */
  readonly debian?: number | undefined;
  readonly architecture: 'x86_64' | 'arm64';
  /** Default: the Debian release that this version is tested on. */
  readonly base?: { readonly name: string; readonly owners?: readonly string[] | undefined } | undefined;
  /** Whether the cluster requires authentication. It is used only to validate the request: the image is the same either way. */
  readonly authentication?: boolean;
  /** The number of nodes, which is also only validated. */
  readonly nodes?: number;
  /** An earlier result of `recordRecipe`, which replaces the current recipe. */
  readonly recipe?: Readonly<Record<string, string>> | undefined;
}

/** The support status of a release series. */
interface SeriesStatus {
  /** The last day of the publisher's support (`YYYY-MM-DD`), or `past` if it has ended on an unknown day. Omit if none is announced. */
  readonly endOfLife?: string;
}

/** The size of a production node. */
interface ProductionSize {
  /** `moult init` writes this instance type and `volumeGiB`. */
  readonly instanceType: string;
  readonly volumeGiB: number;
  /** `moult plan` warns of a production node with less memory, or with a volume below `minVolumeGiB`. */
  readonly minMemoryGiB: number;
  readonly minVolumeGiB: number;
}

/** The image recipe of a service, for any of its versions. An images package exports it as `images` from `./cluster`. */
export interface ServiceImages {
  /** The version that `moult init` writes. */
  readonly defaultVersion: string;
  /** The versions whose servers have run in Moult's tests, oldest first. Omit it for a recipe that Moult does not ship. */
  readonly testedVersions?: readonly string[];
  /** The optional keys of a request that the recipe supports. A definition with any other is refused. */
  readonly supports?: readonly ('debian' | 'extensions' | 'source' | 'upgradeFrom')[];
  /** Release series by version prefix, such as `3.6` or `17`. A series that is not listed has never run. */
  readonly series?: Readonly<Record<string, SeriesStatus>>;
  readonly production?: ProductionSize;
  /** Checksums of the publisher's files that ship with the recipe. They take precedence over a team's `sources.lock.json`. */
  readonly checksums?: SourceLock['files'];
  /** Validates a request and returns its problems. `key` is the offending key in the cluster definition, such as `service.version`. */
  problems(request: ServiceImageRequest): readonly { readonly key: string; readonly message: string }[];
  /** Returns the warnings that `moult plan` prints for a valid request, a sentence each. */
  warnings?(request: ServiceImageRequest): readonly string[];
  /**
   * For a recipe that the user edits: returns the texts from which this version's image is built, or undefined if it has none. They are
   * recorded with the definition, so that an edit needs a new image, and a rehearsal can build the old one.
   */
  recordRecipe?(version: string): Readonly<Record<string, string>> | undefined;
  /** The recipe of Moult's own description of this service, if it has one. It stands for a definition that records none. */
  readonly shippedRecipe?: Readonly<Record<string, string>> | undefined;
  /** Returns the image definition for a valid request. */
  image(request: ServiceImageRequest): ImageDefinitionInput;
}
