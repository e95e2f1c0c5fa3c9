import type { ClusterDescription, StackResize } from '@moult/cluster-stack/internal';
import type { ClusterSession } from '../session/cluster-session.js';
import type { StackState } from '../session/stack-state.js';

/** A command's own part of a Terraform apply. */
export interface StackRequest {
  /** The resize that this command begins. With equal counts, Terraform ends the unfinished resize at that size. */
  readonly resize?: StackResize | undefined;
  /**
   * Whether existing data volumes get the requested size, type and IOPS. Default: those of a defined cluster are kept, so that a
   * modification that EC2 refuses cannot block a repair.
   */
  readonly volumes?: 'kept' | 'modified' | undefined;
  /** The CIDR block that gets SSH access instead of this machine's detected address. */
  readonly operatorBlock?: string | undefined;
  /** Whether the command has shown Terraform's plan, which is then applied if it is still current. Default: Terraform plans again. */
  readonly hasShownPlan?: boolean | undefined;
  /** Runs under the lease, just before Terraform applies a release, with the state from when the lease was taken. If it rejects, nothing is applied. */
  readonly beforeApply?: ((leased: ClusterSession, state: StackState | null) => Promise<void>) | undefined;
  /** Runs under the same lease once Terraform has applied a release, before any instance or file system is changed. */
  readonly afterApply?: ((leased: ClusterSession) => Promise<void>) | undefined;
  /** Runs without the lease once the stack, its secrets and its file systems are ready, and before any instance is replaced. */
  readonly beforeRollout?:
    | ((session: ClusterSession, stack: ClusterDescription) => Promise<void>)
    | undefined;
  /** Runs under the lease with the number of nodes at which a resize ends. */
  readonly onResized?: ((leased: ClusterSession, nodes: number) => Promise<void>) | undefined;
}
