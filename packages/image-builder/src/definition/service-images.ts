import type { ImageDefinitionInput } from './definition.js';
import type { SourceLock } from './source-lock.js';

/** The choices of a team for the image of a service. */
export interface ServiceImageRequest {
  /** The exact version of the service. */
  readonly version: string;
  /** Entries of the service's own configuration. */
  readonly settings: Readonly<Record<string, unknown>>;
  readonly architecture: 'x86_64' | 'arm64';
  /** Default: the Debian release that this version is tested on. */
  readonly base?: { readonly name: string; readonly owners?: readonly string[] | undefined } | undefined;
  /** Whether the cluster requires authentication. Only `problems` reads it: the image is the same either way. */
  readonly authentication?: boolean;
}

/** The image recipe of a service, for any of its versions. An images package exports it as `images` from `./cluster`. */
export interface ServiceImages {
  /** The version that `moult init` writes. */
  readonly defaultVersion: string;
  /** Checksums of the publisher's files that ship with the recipe. They take precedence over a team's `sources.lock.json`. */
  readonly checksums?: SourceLock['files'];
  /** The reasons why a request cannot be built. `key` is the key of the cluster definition: `service.version`. */
  problems(request: ServiceImageRequest): readonly { readonly key: string; readonly message: string }[];
  /** The definition for a request that has no problems. */
  image(request: ServiceImageRequest): ImageDefinitionInput;
}
