export { alarmReader, type AlarmState } from './calls/alarms.js';
export { readConsoleHostKeys } from './console/read-host-keys.js';
export { connect } from './ssh/connect.js';
export { fingerprint, parseHostKey, type HostKey } from './ssh/host-key.js';
export { findEgressAddress, refuseJump } from './ssh/egress-address.js';
export { userSshRoute } from './ssh/user-ssh-route.js';
export { endpointConnections, readVia, viaTarget } from './ssh/via.js';
export { findViaAddress } from './ssh/via-address.js';
export { listPublicKeys } from './ssh/public-keys.js';
export { newLoginKey, type LoginKey } from './ssh/key-pair.js';
export type {
  CommandExit,
  ExecOptions,
  SshAuth,
  SshSession,
  SshTarget,
  UploadedFile,
} from './ssh/session.js';
export { SshFailed } from './ssh/ssh-failed.js';
export { quoted, upload, uploadLimitBytes, UploadFailed } from './ssh/upload.js';
export {
  type Owner,
  ownerOf,
  type OwnerState,
  ownerState,
  ownerText,
  parseOwner,
  processHost,
  processLives,
  thisProcess,
} from './process/owner.js';
export { ignoreFolder } from './process/ignore-folder.js';
export { deduplicateStopSignals, onStopSignals } from './process/stop-signals.js';
export { isFatalAwsError } from './wait/fatal.js';
export { withTimeout } from './wait/with-timeout.js';
export { DeadlinePassed, poll, type PollResult, type PollOptions } from './wait/poll.js';
export { closeClients, environmentSettings, type ClientOptions, type Clients } from './calls/clients.js';
export { selectedCredentials, credentialsNotice, variablesFor } from './calls/selected-credentials.js';
export { transfer } from './calls/transfer.js';
export { withLoginProcess } from './calls/login-for-terraform.js';
export { certificatesIn } from './network/authorities.js';
export { fetchOutside } from './network/fetch-outside.js';
export { certificateAdvice } from './network/certificate-advice.js';
export { commandEnvironment } from './network/command-environment.js';
export { packageCommand } from './network/package-command.js';
export { variable } from './network/variables.js';
export { withAllPages } from './calls/all-pages.js';
export { gated } from './calls/gated.js';
export { EndpointGone, retryingRefusedConnections, refusedMs } from './calls/refused-connections.js';
export { failureOf } from './calls/failure-of.js';
export { type KeptSnapshot, listKeptSnapshots } from './ec2/kept-snapshots.js';
export { listLostSettings } from './ec2/previous-instance.js';
export { findLostAddresses, describeLostAddress } from './ec2/public-address.js';
export { type ReachedService, readVpcRoutes, subnetRoute } from './ec2/vpc-routes.js';
export { readProtection } from './ec2/protection.js';
export type { Ec2Parts } from './ec2/machines.js';
export { tagKeys, tagOf } from './ec2/tags.js';
export { listFolder, listObjects, type ObjectLocation } from './s3/objects.js';
export type { SshLogin } from './guest/ssh-pool.js';
export { runScript } from './guest/query-guest.js';
export { initialisedCommand, markEmpty, readFormatStage } from './guest/format-mark.js';
export { withdrawInitialise } from './guest/initialise-tag.js';
export { type FileSystemSize, measureFileSystemSize, growFileSystem } from './guest/file-system.js';
export { dataPath, guestStatusSchema, type GuestStatus, volumeStatePath } from './guest/protocol.js';
export { serviceLogScript } from './guest/scripts/service-log.js';
export { statusScript } from './guest/scripts/status.js';
export { readCredentialsExpiry } from './observe/credentials-expiry.js';
export type { Pins } from './s3/pins.js';
export { withThrottleRetry } from './calls/throttle-retry.js';
export { allows, type PolicyRequest, type EvaluatedPolicy } from './permissions/allows.js';
export { diskKeyPolicy, imagePolicy } from './permissions/image-policy.js';
export type { PolicyScope } from './permissions/operator-policy.js';
export { withTunnel } from './permissions/tunnel-policy.js';
export type { PolicyDocument } from './permissions/policy-document.js';
export { gossipKeyName } from './ssm/gossip-key.js';
export { publishOutputs } from './ssm/outputs.js';
export { backupKeyFolder, type ParameterFolders, parameterFolders } from './ssm/parameter-folders.js';
export {
  type BackupContent,
  type BackupManifest,
  BackupStore,
  nameBackupKey,
} from './backup/backup-store.js';
export { grantArchiveRead, revokeArchiveRead } from './backup/archive-grant.js';
export { keepImageUntil } from './backup/keep-image.js';
export { type AcceptedPlan, readAcceptedPlans } from './backup/accepted-plans.js';
export {
  buildStoppedGuard,
  discardStagedSnapshot,
  loadSnapshot,
  runAsRoot,
  type ScriptTarget,
  type SnapshotLoad,
  stageSnapshot,
  withSource,
} from './backup/load-snapshot.js';
export { stagedPath, stagingPath } from './backup/staging-scripts.js';
export { initializationMiBps, SourceVolumes } from './backup/source-volumes.js';
export {
  startSnapshot,
  startSnapshotCopy,
  type VolumeSnapshot,
  listVolumeSnapshots,
} from './backup/volume-snapshots.js';
export { isArchiveReplicated } from './backup/archive-replication.js';
export {
  type RestoreEntry,
  type RestoreStage,
  S3RestoreJournal,
  type SurvivorRecovery,
  type SurvivorSource,
} from './backup/restore-journal.js';
export { ClusterSecrets, secretLagMs } from './ssm/secrets.js';
export { findImage } from './ec2/find-image.js';
export { type CurrentRun, type RunPurpose, type RunRecord, S3CurrentRun } from './s3/current-run.js';
export { S3SettingsJournal, type SettingsEntry } from './s3/settings-journal.js';
export {
  type FinalizationEntry,
  type FinalizationHistory,
  S3FinalizationJournal,
} from './s3/finalization-journal.js';
export { ensureSnapshotKey, readSnapshotKey } from './s3/snapshot-key.js';
export { type LoginEntry, type LoginEvent, S3LoginJournal } from './s3/login-journal.js';
export { listRuns } from './s3/runs.js';
export { checkBucketOwner, expectBucketOwner } from './s3/bucket-owner.js';
export { ensureBucket } from './s3/ensure-bucket.js';
export { keepUnknownKeys, type ParsedRecord, parseRecord, tryParseRecord } from './s3/stored-record.js';
export { readObjectText } from './s3/object-text.js';
export { removeObject, removeObjects } from './s3/remove-objects.js';
export { type ClusterInstance, listClusterInstances } from './environment/cluster-instances.js';
export type { InstanceFacts } from './ec2/instance.js';
export { readCallerIdentity, type CallerIdentity } from './environment/account.js';
export { findKeyPair, importKeyPair } from './environment/key-pairs.js';
export { listAvailableZones, listVpcs } from './environment/networks.js';
export { findInstanceType, type InstanceTypeFound, unfit, listZonesOffering } from './ec2/instance-types.js';
export { templateVersions, type TemplateVersion } from './environment/template-versions.js';
export { listResources, type Resource, resourceKinds } from './environment/resources.js';
export {
  listUsedAddresses,
  type AddressUse,
  findSubnets,
  listReservedBlocks,
  type SubnetFound,
} from './environment/subnets.js';
export { type AddressTaken, holdAddresses } from './environment/held-addresses.js';
export { listForeignResourcesInVpc, listForeignUsersOfGroups } from './environment/foreign-resources.js';
export { removeResource, unlinkSecurityGroups } from './environment/remove-resource.js';
export {
  detachPolicies,
  findProfile,
  type InstanceRoleFound,
  listInstanceRoles,
  removeInstanceProfile,
  removeInstanceRole,
} from './environment/instance-roles.js';
export { measureClockOffset } from './preflight/clock-offset.js';
export { findNewestBase } from './preflight/base-image.js';
export { listDeniedActions } from './preflight/denied-actions.js';
export { type DiskKey, readDiskKey } from './preflight/disk-key.js';
export { type DeniedCall, listDeniedCalls } from './preflight/dry-runs.js';
export {
  isStandardType,
  readProcessorQuota,
  type Quota,
  readRuleQuota,
  readVpcQuota,
} from './preflight/quotas.js';
export { quotasBeside } from './preflight/quotas-client.js';
export { adoptedEnvironment, type AdoptedNode, type Companion, siteOf } from './adopted/site.js';
export { AdoptedObserver, type RootSessionSource } from './adopted/adopted-observer.js';
export { S3ArchiveDigests } from './adopted/archive-digests.js';
export { AdoptedGuests } from './adopted/guests.js';
export { Ec2Roots, listRootTasks } from './adopted/roots.js';
export { RootSshPool } from './adopted/root-ssh-pool.js';
export { dryRunReplacement } from './adopted/dry-run-replacement.js';
export { bootModeProblems } from './adopted/image-features.js';
export { findNamedImage, readInstanceRequirements, unfitFor } from './adopted/image-fit.js';
export { readParameter } from './adopted/secret-parameter.js';
export { adoptedPolicy } from './adopted/adopted-policy.js';
export {
  type CompanionFacts,
  inspectMachine,
  type Listening,
  type MachineFacts,
  type ServerFacts,
} from './adopted/survey.js';
export { type InstanceSelection, type InstanceSurvey, surveyInstances } from './adopted/survey-instances.js';
export { readPresentedHostKey } from './ssh/shown-host-key.js';
export { trialEnvironment } from './adopted/trial-policy.js';
export { carryLimits, savedFilesName } from './adopted/scripts/node-files.js';
export { listOverwrittenFiles, packNodeFiles, tryEmptyStart, tryImage } from './adopted/trial-checks.js';
export {
  makeMachineWithoutData,
  makeTrialMachine,
  type TrialRequest,
  readUserData,
} from './adopted/trial-machine.js';
export { longestSnapshotMs } from './adopted/trial-snapshot.js';
export {
  GroupSuspension,
  processesToSuspend,
  type ScalingGroupState,
  type SuspendedGroup,
} from './adopted/suspended-groups.js';
export { giveOwnVolume, moveData } from './adopted/own-volume.js';
export { retagCluster } from './environment/retag.js';
export { listInstanceFindings, listVolumeFindings, type Ec2Finding } from './ec2/status-checks.js';
export { listVolumeModifications } from './ec2/volume-modifications.js';
export {
  type VolumeUse,
  markFounding,
  parseVolumeUse,
  volumeUseCommand,
  readVolumeUses,
} from './ec2/volume-tags.js';
export {
  markVolumesRemoved,
  readVolumeNodes,
  removedNode,
  updateMemberTags,
} from './environment/resize-tags.js';
export { inspectRestart, type RestartFacts } from './restart/inspect-restart.js';
export type { RestartNode } from './restart/restart-node.js';
export { SshRestarts } from './restart/ssh-restarts.js';
export {
  type LaunchSettings,
  type LaunchSource,
  nameLaunchSource,
  parseLaunchSource,
} from './adopted/launch-source.js';
export { type GroupSurvey, ScalingGroupClient } from './adopted/scaling-group.js';
