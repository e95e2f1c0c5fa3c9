// Deprecated aliases that keep existing programs working.

export {
  /** @deprecated Use `RunTarget`. */
  type RunTarget as Access,
  /** @deprecated Use `openForObservation`. */
  openForObservation as openToLook,
  /** @deprecated Use `ClusterTarget`. */
  type ClusterTarget as Way,
} from './compat/commands.js';
export {
  /** @deprecated Use `ObservedCluster`. */
  type ObservedCluster as SeenCluster,
} from '@moult/operator';
export {
  /** @deprecated Use `machineDescription`. */
  machineDescription as machineWord,
  /** @deprecated Use `toolVersions`. */
  toolVersions as toolsOf,
} from '@moult/operator';
export {
  /** @deprecated Use `RunEnding`. */
  type RunEnding as Ending,
  /** @deprecated Use `describeRunEnd`. */
  describeRunEnd as endingOf,
} from '@moult/operator';
export {
  /** @deprecated Use `CommandHints`. */
  type CommandHints as Typed,
  /** @deprecated Use `commandHints`. */
  commandHints as typedAs,
} from '@moult/operator';
export {
  /** @deprecated Use `SshKeyPaths`. */
  type SshKeyPaths as KeyPlaces,
  /** @deprecated Use `sshKeyPaths`. */
  sshKeyPaths as keyPlaces,
} from '@moult/operator';
export {
  /** @deprecated Use `ClusterSession`. */
  type ClusterSession as Ground,
} from './compat/commands.js';
export {
  /** @deprecated Use `SshRouteRequest`. */
  type SshRouteRequest as WayAsked,
  /** @deprecated Use `SshRoute`. */
  type SshRoute as WayIn,
  /** @deprecated Use `sshRoute`. */
  sshRoute as wayIn,
} from '@moult/operator';
export {
  /** @deprecated Use `SessionOptions`. */
  type SessionOptions as GroundParts,
  /** @deprecated Use `openSession`. */
  openSession as openGround,
} from './compat/commands.js';
export {
  /** @deprecated Use `resourceLines`. */
  resourceLines as linesOf,
  /** @deprecated Use `ClusterResources`. */
  type ClusterResources as Remains,
  /** @deprecated Use `listClusterResources`. */
  listClusterResources as remainsOf,
} from '@moult/operator';
export {
  /** @deprecated Use `RemovalTarget`. */
  type RemovalTarget as Doomed,
} from '@moult/operator';
export {
  /** @deprecated Use `SweptEnvironment`. */
  type SweptEnvironment as Swept,
} from '@moult/operator';
export {
  /** @deprecated Use `AccessDialog`. */
  type AccessDialog as AccessTalk,
} from '@moult/operator';
export {
  /** @deprecated This function counts a Terraform refresh as an update. Use `ClusterSession.onApplied` with `withAppliedChanges`. */
  stackChanges,
} from '@moult/operator';
