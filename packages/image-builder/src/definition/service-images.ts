import type { ImageDefinitionInput } from './definition.js';
import type { SourceLock } from './source-lock.js';

/** The image options that a cluster definition sets for its service. */
export interface ServiceImageRequest {
  /** The exact version of the service. */
  readonly version: string;
  /** Entries of the service's own configuration. */
  readonly settings: Readonly<Record<string, unknown>>;
  readonly architecture: 'x86_64' | 'arm64';
  /** Default: the Debian release that this version is tested on. */
  readonly base?: { readonly name: string; readonly owners?: readonly string[] | undefined } | undefined;
  /** Whether the cluster requires authentication. It is used only to validate the request: the image is the same either way. */
  readonly authentication?: boolean;
}

/** The image recipe of a service, for any of its versions. An images package exports it as `images` from `./cluster`. */
export interface ServiceImages {
  /** The version that `moult init` writes. */
  readonly defaultVersion: string;
  /** Checksums of the publisher's files that ship with the recipe. They take precedence over a team's `sources.lock.json`. */
  readonly checksums?: SourceLock['files'];
  /** Validates a request and returns its problems. `key` is the offending key in the cluster definition, such as `service.version`. */
  problems(request: ServiceImageRequest): readonly { readonly key: string; readonly message: string }[];
  /** Returns the image definition for a valid request. */
  image(request: ServiceImageRequest): ImageDefinitionInput;
}
