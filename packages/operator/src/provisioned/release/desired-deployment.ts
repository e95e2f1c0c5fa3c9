import type { ClientPort, ClusterSpec, StackExtras } from '@moult/cluster-stack/internal';
import {
  type ConfiguredSettings,
  type Provisioning,
  requireCapability,
  type ServiceDefinition,
} from '@moult/service';
import type { Config } from '../../account/settings/config.js';

/** The target of a provisioned cluster: its image and its Terraform configuration. A definition and a ready-made release both map to it. */
export interface DesiredDeployment {
  /** Where it comes from. Default: `release`. The commands of a release refuse a cluster that a definition manages. */
  readonly source?: 'definition' | 'release';
  /** The name in the launch template and the instances' tags, so that changing it replaces every node. A release has its command's name. */
  readonly name: string;
  /** The npm package that produced it, which reports name. `test-upgrade` installs that of the previous release. */
  readonly package: { readonly name: string; readonly version: string };
  readonly service: ServiceDefinition;
  /** The image is found by name and version among those that passed their tests. */
  readonly image: { readonly name: string; readonly version: string };
  /** The service settings in the image. Absent for a ready-made release, which cannot change them. */
  readonly serviceSettings?: ConfiguredSettings;
  /** The settings that the running cluster stores itself. */
  readonly clusterSettings?: ConfiguredSettings;
  /** The schedule of point-in-time recovery. Absent if that is off. */
  readonly archive?: { readonly retentionDays: number; readonly baseBackupHours: number };
  /** Name pattern of the public base image. Default: `debian-12-amd64-*`. */
  readonly baseImage?: string;
  /** The user data of every instance, unchanged. It must not contain secrets. */
  readonly userData: string;
  /** The ports that instances serve to network clients. Omit if there are none: `--clients` is then refused. */
  readonly clientPorts?: readonly ClientPort[];
  /** Writes the Terraform configuration below `outdir`, and returns the folder to run Terraform in. */
  readonly synthesise: (spec: ClusterSpec, outdir: string) => Promise<string> | string;
  /** `tokens`: new clusters require authentication. A cluster upgraded from the previous release is unchanged until an operator enables it. */
  readonly access?: 'tokens';
  /** Additional Terraform settings, such as tags and the volume type. */
  readonly stack?: StackExtras;
  /** Settings that belong to this release. They replace the command's own when a rollback returns to it. */
  readonly config?: Config;
  /** The previous release: an upgrade starts from it, and a rollback returns to it. */
  readonly previous?: DesiredDeployment;
}

/** A ready-made release, such as `infra-v2`, is a frozen deployment. */
export type ClusterRelease = DesiredDeployment;

/**
 * The provisioning capability of a release's service.
 * @throws {CommandFailed} (1) if the service lacks it.
 */
export function requireProvisioning({ service }: Pick<DesiredDeployment, 'service'>): Provisioning {
  return requireCapability(service, 'provisioning');
}
