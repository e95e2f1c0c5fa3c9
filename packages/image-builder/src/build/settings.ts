import type { EC2Client } from '@aws-sdk/client-ec2';
import type { Owner } from '@moult/aws/internal';
import type { SourceVariant } from '../definition/source.js';
import type { Fetcher } from '../sources/obtain.js';
import type { Watch } from './events.js';
import type { BuildResult } from './result.js';

/** Controls whether a build reuses, publishes or discards its image. */
type BuildMode =
  /** Reuse an unchanged image if one exists; otherwise build and publish. */
  | 'publish'
  /** Build and publish even if an unchanged image exists. */
  | 'force'
  /** Build and test the image, then remove it. */
  | 'test';

/** The inputs of a build other than the image definition. */
export interface BuildSettings {
  readonly ec2: EC2Client;
  readonly mode: BuildMode;
  readonly watch: Watch;
  /** Called once all sources are downloaded and verified, before an instance is launched. */
  readonly onSources?: ((sources: BuildResult['sources']) => void) | undefined;
  /** The cache directory for verified downloads. */
  readonly cacheDir: string;
  /** The directory for build logs. */
  readonly logDir: string;
  /** Default: a default subnet of the default VPC. */
  readonly subnetId?: string | undefined;
  /** The /32 CIDR block that may connect to the build's instances over SSH. Default: this host's address as seen by them. */
  readonly admit?: string | undefined;
  /** Extra tags for everything that the build creates. They are not part of the digest. */
  readonly tags?: Readonly<Record<string, string>> | undefined;
  /** The ARN of the KMS key that encrypts the image. Default: the account's default key for EBS. */
  readonly kmsKey?: string | undefined;
  /** Downloads all software by this method only, such as from a URL or as a Debian package. */
  readonly sourceKind?: SourceVariant['kind'] | undefined;
  readonly keepOnFailure: boolean;
  readonly signal?: AbortSignal | undefined;
  /** Values of the definition's secrets, by name. */
  readonly environment: Readonly<Record<string, string | undefined>>;
  readonly owner: Owner;
  readonly now: () => Date;
  /** How long to retry an endpoint that refuses connections, in milliseconds. Default: 15 s. */
  readonly refusedMs?: number | undefined;
  /** Replaces the downloader in tests. */
  readonly fetcher?: Fetcher;
}

/** The age after which a build counts as dead if its process cannot be checked, for example because it ran on another host. */
export const buildLifetimeMs: number = 3 * 60 * 60 * 1000;
