import type { ClientPort, ClusterSpec } from '@moult/cluster-stack';
import { type Provisioning, requireCapability, type ServiceDefinition } from '@moult/service';

/** One frozen release of a cluster's infrastructure: which image its machines run, and which Terraform makes the rest. */
export interface ClusterRelease {
  /** `infra-v1`: name of the command and of the project. */
  readonly name: string;
  /** Its npm package and version: what a throwaway environment installs to begin with this release. */
  readonly package: { readonly name: string; readonly version: string };
  readonly service: ServiceDefinition;
  /** The image is found by name and version among those that passed their tests. */
  readonly image: { readonly name: string; readonly version: string };
  /** Name pattern of the public image that this one is baked from: `debian-12-amd64-*`, unless it is given. */
  readonly baseImage?: string;
  /** Handed to every instance as it is; holds no secret. */
  readonly userData: string;
  /** What its machines serve to clients on the network. Absent: nothing, and `--clients` is refused. */
  readonly clientPorts?: readonly ClientPort[];
  /** Writes the Terraform configuration below a folder, and answers with the folder to run terraform in. */
  readonly synthesise: (spec: ClusterSpec, outdir: string) => string;
  /**
   * `tokens`: members of new clusters ask everybody for a token or a login. A cluster that comes from the release before stays as it is until
   * somebody asks for it.
   */
  readonly access?: 'tokens';
  /** What an upgrade comes from, and a rollback goes back to. */
  readonly previous?: ClusterRelease;
}

/**
 * The provisioning capability of a release's service.
 * @throws {CommandFailed} (1) if the service lacks it.
 */
export function provisioningOf({ service }: Pick<ClusterRelease, 'service'>): Provisioning {
  return requireCapability(service, 'provisioning');
}
