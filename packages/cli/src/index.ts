export { forbiddenChanges, type Forbidden } from './terraform/guard.js';
export { findTerraform } from './terraform/find-terraform.js';
export type { TerraformSettings } from './terraform/settings.js';
export { Terraform, TerraformFailed } from './terraform/terraform.js';
export { type OpenCluster, type ObservedCluster } from './engine/open-cluster.js';
export { releaseOf, type ReleaseParts } from './engine/release-of.js';
export { machineDescription, toolVersions } from './report/environment.js';
export { withAppliedChanges } from './report/applied-changes.js';
export { readStack, type StackSeen } from './report/stack-changes.js';
export { type Leadership, leadershipOf } from './render/leadership.js';
export { printedPlan } from './render/plan-lines.js';
export { linesFor, nothingShown, type Shown } from './render/run-lines.js';
export { type RunEnding, describeRunEnd } from './render/describe-run-end.js';
export { type CommandHints, commandHints } from './render/command-hints.js';
export { shellWord } from './render/shell-word.js';
export type { Config } from './config/config.js';
export { ConfigUnreadable, loadConfigFile } from './config/load.js';
export { type Layers, mergeConfig, type Merged } from './config/merge.js';
export {
  access,
  create,
  destroy,
  operatorSecrets,
  plan,
  policy,
  preflight,
  rollback,
  status,
  testCreate,
  testUpgrade,
  upgrade,
  openSession,
  openThrowaway,
  openCluster,
  openForObservation,
  type ClusterSession,
  type SessionOptions,
  type ClusterTarget,
  type RunTarget,
  type OpenThrowaway,
  type Throwaway,
} from './compat/commands.js';
export { serviceDefinition } from './compat/adapter.js';
export type { InfraRelease } from './compat/release.js';
export {
  consulAgentPorts,
  consulCaller,
  consulClientPorts,
  consulForClients,
  consulMember,
  consulService,
  etcdClientPorts,
  etcdMember,
  etcdService,
  postgresClientPorts,
  postgresMember,
  postgresService,
} from './compat/services.js';
export type { Members, Service, ServiceReach } from './compat/service.js';
export { packageOf } from './release/package-of.js';
export { accessFrom, accessTo, type CloudAccess, type LocalEndpoint } from './session/cloud-access.js';
export { type KeyFile, readKeyFile } from './session/key-file.js';
export { type SshKeyPaths, sshKeyPaths } from './session/ssh-config.js';
export { type SshRouteRequest, type SshRoute, sshRoute } from './session/ssh-route.js';
export { defaultStateBucket } from './session/default-state-bucket.js';
export { type Created } from './commands/create.js';
export { type DestroyRequest } from './commands/destroy.js';
export { type PolicyRequest } from './commands/policy.js';
export { resourceLines, type ClusterResources, listClusterResources } from './commands/cluster-resources.js';
export { type RemovalTarget, removeEnvironment } from './commands/remove-environment.js';
export { setup, type SetupParts } from './commands/setup.js';
export { type Status } from './commands/status.js';
export { sweep, type SweptEnvironment } from './commands/sweep.js';
export { type ThrowawayOptions } from './commands/test-create.js';
export { type KeptEnvironment, throwawayName } from './commands/throwaway.js';
export { type AccessDialog } from './commands/access.js';
export type { AccessRequest } from './commands/access-request.js';
export { type Finding, findingLine } from './preflight/finding.js';
export { confirmer, type Terminal, terminalOf } from './program/confirm.js';
export { childEnvironment, type ChildProgram } from './program/child-environment.js';
export { CommandFailed, type ExitCode } from '@moult/service';
export type { GateName, HaltCause, StepName } from '@moult/rolling-upgrade';
export { parseReasons, type Reason, reasonCodes, reasonLines } from '@moult/service';
export { type Interrupts, neverInterrupted, onSignals } from './program/interrupts.js';
export { moultProgram } from './command-line/moult-program.js';
export { setupProgram } from './command-line/setup-program.js';
export { releaseProgram, type ReleaseToLoad } from './command-line/release-program.js';
export {
  type Access,
  openToLook,
  type SeenCluster,
  type Way,
  machineWord,
  toolsOf,
  type Ending,
  endingOf,
  type Typed,
  typedAs,
  type KeyPlaces,
  keyPlaces,
  type Ground,
  type WayAsked,
  type WayIn,
  wayIn,
  type GroundParts,
  openGround,
  linesOf,
  type Remains,
  remainsOf,
  type Doomed,
  type Swept,
  type AccessTalk,
  stackChanges,
} from './deprecated.js';
