export { forbiddenChanges, type Forbidden } from '@moult/operator';
export { findTerraform } from '@moult/operator';
export type { TerraformSettings } from '@moult/operator';
export { Terraform, TerraformFailed } from '@moult/operator';
export { type OpenCluster, type ObservedCluster } from '@moult/operator';
export { releaseOf, type ReleaseParts } from '@moult/operator';
export { machineDescription, toolVersions } from '@moult/operator';
export { withAppliedChanges } from '@moult/operator';
export { readStack, type StackSeen } from '@moult/operator';
export { type Leadership, leadershipOf } from '@moult/operator';
export { printedPlan } from '@moult/operator';
export { linesFor, nothingShown, type Shown } from '@moult/operator';
export { type RunEnding, describeRunEnd } from '@moult/operator';
export { type CommandHints, commandHints } from '@moult/operator';
export { shellWord } from '@moult/operator';
export type { Config } from '@moult/operator';
export { ConfigUnreadable, loadConfigFile } from '@moult/operator';
export { type Layers, mergeConfig, type Merged } from '@moult/operator';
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
export { asService, serviceDefinition } from './compat/adapter.js';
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
export { packageOf } from './package-of.js';
export { accessFrom, accessTo, type CloudAccess, type LocalEndpoint } from '@moult/operator';
export { type KeyFile, readKeyFile } from '@moult/operator';
export { type SshKeyPaths, sshKeyPaths } from '@moult/operator';
export { type SshRouteRequest, type SshRoute, sshRoute } from '@moult/operator';
export { defaultStateBucket } from '@moult/operator';
export { type Created } from '@moult/operator';
export { type DestroyRequest } from '@moult/operator';
export { type PolicyRequest } from '@moult/operator';
export { resourceLines, type ClusterResources, listClusterResources } from '@moult/operator';
export { type RemovalTarget, removeEnvironment } from '@moult/operator';
export { setup, type SetupParts } from '@moult/operator';
export { type Status } from '@moult/operator';
export { sweep, type SweptEnvironment } from '@moult/operator';
export { type ThrowawayOptions } from '@moult/operator';
export { type KeptEnvironment, throwawayName } from '@moult/operator';
export { type AccessDialog } from '@moult/operator';
export type { AccessRequest } from '@moult/operator';
export { type Finding, findingLine } from '@moult/operator';
export { confirmer, type Terminal, terminalOf } from '@moult/operator';
export { childEnvironment, type ChildProgram } from '@moult/operator';
export { CommandFailed, type ExitCode } from '@moult/service';
export type { GateName, HaltCause, StepName } from '@moult/rolling-upgrade';
export { parseReasons, type Reason, reasonCodes, reasonLines } from '@moult/service';
export { type Interrupts, neverInterrupted, onSignals } from '@moult/operator';
export {
  type CommandEvent,
  commandEventSchema,
  type CommandResult,
  commandResultSchema,
} from './command-line/command-events.js';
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
export { type ClusterDefinition, defineCluster } from '@moult/operator/define';
export { builtInServices } from './built-in.js';
export { listServices, readOwnDescription } from './command-line/services.js';
export { rehearseAdoptedCluster } from './command-line/run-defined-command.js';
