// Names of earlier versions. Programs that use them go on working.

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
} from './engine/open-cluster.js';
export {
  /** @deprecated Use `machineDescription`. */
  machineDescription as machineWord,
  /** @deprecated Use `toolVersions`. */
  toolVersions as toolsOf,
} from './report/environment.js';
export {
  /** @deprecated Use `RunEnding`. */
  type RunEnding as Ending,
  /** @deprecated Use `describeRunEnd`. */
  describeRunEnd as endingOf,
} from './render/describe-run-end.js';
export {
  /** @deprecated Use `CommandHints`. */
  type CommandHints as Typed,
  /** @deprecated Use `commandHints`. */
  commandHints as typedAs,
} from './render/command-hints.js';
export {
  /** @deprecated Use `SshKeyPaths`. */
  type SshKeyPaths as KeyPlaces,
  /** @deprecated Use `sshKeyPaths`. */
  sshKeyPaths as keyPlaces,
} from './session/ssh-config.js';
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
} from './session/ssh-route.js';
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
} from './commands/cluster-resources.js';
export {
  /** @deprecated Use `RemovalTarget`. */
  type RemovalTarget as Doomed,
} from './commands/remove-environment.js';
export {
  /** @deprecated Use `SweptEnvironment`. */
  type SweptEnvironment as Swept,
} from './commands/sweep.js';
export {
  /** @deprecated Use `AccessDialog`. */
  type AccessDialog as AccessTalk,
} from './commands/access.js';
export {
  /** @deprecated A refresh counts as an update. Use `ClusterSession.onApplied` with `withAppliedChanges`. */
  stackChanges,
} from './report/stack-changes.js';
