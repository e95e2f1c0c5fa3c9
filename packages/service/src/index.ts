export type {
  AccessContext,
  AccessEnded,
  AccessGrant,
  AccessIssued,
  AccessRefused,
  AccessStep,
  AccessWanted,
  ApplicationAccess,
  ApplicationLogin,
  ApplicationLogins,
} from './access.js';
export { decryptPart, encryptionOverheadBytes, encryptPart, type SnapshotKey } from './encryption.js';
export type {
  AdoptionSupport,
  CertificatePort,
  ClusterHealth,
  LoginVariables,
  MemberApi,
  ServerPattern,
  UserDataHazard,
} from './adoption.js';
export type { MemberReplacement, PeerRemoval } from './member-replacement.js';
export type {
  ArchiveSupport,
  BackupStores,
  BackupSupport,
  DataDigests,
  LoadInput,
  LogPosition,
  OfflineLoader,
  PositionContext,
  RestoreContext,
  VolumeSource,
} from './backup.js';
export { type Capability, requireCapability } from './capability.js';
export type {
  ClientSettings,
  ClientSupport,
  ClientValue,
  KeyValueClient,
  MarkerWrites,
  RequestLimits,
} from './client.js';
export type { ClusterSettingsSupport } from './cluster-settings.js';
export type { ClusterLayout, SecretStore } from './cluster.js';
export { CommandFailed, type ExitCode } from './command-failed.js';
export type {
  AdoptedConnection,
  ClientTls,
  ClusterConnection,
  Dial,
  MemberEndpoint,
  MemberTiming,
  NodeScript,
  ScriptResult,
} from './connection.js';
export type { AlarmContext, ConfiguredSettings, DataLimits, LimitVerdict } from './data-limits.js';
export type { DriverInput, ServiceDefinition } from './definition.js';
export type { Finalization, PendingFinalization } from './finalization.js';
export type { LoginResetContext, LoginSupport, LoginUse, StoredLogin } from './logins.js';
export type { KeptState, OnlineLoader, RestorePreview } from './online-loader.js';
export type { DefinedSettings, OverrideSource, SettingOverride } from './overrides.js';
export { DeadlinePassed, poll, type PollOptions, type PollResult } from './poll.js';
export type {
  DataProtection,
  ClientPort,
  OperatorSecretsInput,
  Port,
  Provisioning,
  SecurityFeature,
  SharedSecret,
  SharedSecretAnswer,
} from './provisioning.js';
export { parseReasons, type Reason, reasonCodes, reasonLines, sayReasons } from './reason.js';
export type {
  CertificateSupport,
  PasswordContext,
  PasswordRotation,
  Rotation,
  RotationContext,
  RotationStep,
} from './rotation.js';
export {
  buildSmallWrite,
  type HeavyLoad,
  type LoadProfile,
  type LoadWriter,
  smallWrites,
} from './heavy-load.js';
export { tryParseJson } from './try-parse-json.js';
export type {
  AdoptedWorkload,
  Answer,
  ApplicationMachine,
  Bakes,
  ClientCredentials,
  Found,
  KvTarget,
  MemberIdentity,
  QuorumAnswer,
  QuorumProbe,
  Replicas,
  Sampling,
  ScriptedWorkload,
  Workload,
  WorkloadConnection,
  WorkloadScripts,
} from './workload.js';
export type { OnlyCopy, Rebuild, RebuildContext } from './rebuild.js';
export type { Resize, ResizeStores } from './resize.js';
export { type LogSignature, redactLog, type UnitDiagnostics } from './diagnostics.js';
