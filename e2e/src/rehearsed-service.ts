import type { ClusterSession, InfraRelease } from '@moult/cli';
import type { LoadedDefinition, SourceVariant } from '@moult/image-builder';
import type { CopySource, ResolvedCluster } from '@moult/operator';
import type { ClientCredentials, ClusterConnection, Workload } from '@moult/service';

/** A starting image with an older version of the service than its release has. */
export interface OlderImage {
  readonly definition: LoadedDefinition;
  /** The download of that version. */
  readonly source: SourceVariant;
}

/** The subject of a rehearsal: two releases of a service, their images, and the service's workload. */
export interface RehearsedService extends Omit<Workload, 'prepare'> {
  readonly name: string;
  /** The value of `--service`, by which the clients' process loads it too. Null for a defined cluster. */
  readonly listedAs: string | null;
  readonly from: InfraRelease;
  readonly to: InfraRelease;
  /** The target release with an image that passes its tests but never becomes healthy in a cluster. */
  readonly neverHealthy: InfraRelease;
  /** The definition of the image with this version. */
  definition(version: string): Promise<LoadedDefinition>;
  /**
   * Derives the starting image from the image of `from` and the service's version in the target image. Omit if the two releases already
   * differ in that version.
   */
  readonly olderImage?: (from: LoadedDefinition, targetVersion: string) => OlderImage | undefined;
  /** Creates credentials for clients, which then work from a machine in the clients' group. Omit to connect them as the operator. */
  readonly admit?: (session: ClusterSession, connection: ClusterConnection) => Promise<ClientCredentials>;
  /** For a defined cluster: its two definitions after substitutions, and its settings for the engine. */
  readonly own?: {
    readonly from: ResolvedCluster;
    readonly to: ResolvedCluster;
    readonly settings: Readonly<Record<string, unknown>>;
    /** The key `checks` of the upgrade. Omitted without `--hooks`. */
    readonly checks?: unknown;
  };
  /** With `--data-from`: the backup that the cluster gets, its account, and both images, so that none is built. */
  readonly copy?: CopySource;
}

/** A rehearsal that a release declares in its package.json, under `moult.rehearsals`. CONTRIBUTING.md describes the keys. */
export interface Rehearsal {
  readonly name: string;
  /** The name of the release that it upgrades to. */
  readonly release: string;
  readonly load: () => Promise<InfraRelease>;
  readonly default?: true;
  readonly rebuild?: true;
  readonly issueAccess?: true;
  readonly olderImage?: () => Promise<NonNullable<RehearsedService['olderImage']>>;
  readonly maxOutageMs?: number;
}

/** The rehearsal that a service without releases declares in its package.json, under `moult.rehearsal`. */
export interface VersionRehearsal {
  /** The service's name. */
  readonly name: string;
  /** The version of the service that the cluster is created with. */
  readonly from: string;
  readonly to: string;
}
