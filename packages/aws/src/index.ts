export { alarmReader, type AlarmState } from './calls/alarms.js';
export { hostKeysInConsole } from './console/host-keys.js';
export { hostKeysShown, readHostKeys } from './console/read-host-keys.js';
export { connect } from './ssh/connect.js';
export { dial } from './ssh/dial.js';
export { fingerprint, parseHostKey, type HostKey } from './ssh/host-key.js';
export { egressAddress, refuseJump } from './ssh/egress-address.js';
export { userSshRoute } from './ssh/user-ssh-route.js';
export { endpointConnections, readVia, type Via, type ViaParts, viaTarget } from './ssh/via.js';
export { viaAddress, type ViaRequest } from './ssh/via-address.js';
export { publicKeysOf } from './ssh/public-keys.js';
export { newLoginKey, type LoginKey } from './ssh/key-pair.js';
export type {
  CommandExit,
  ExecOptions,
  CommandResult,
  SshAuth,
  SshSession,
  SshTarget,
  UploadedFile,
} from './ssh/session.js';
export { SshFailed, type SshFailure } from './ssh/ssh-failed.js';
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
export { oncePerWish, onStopSignals } from './process/stop-signals.js';
export { isFatalAwsError } from './wait/fatal.js';
export { type Timeout, withTimeout } from './wait/with-timeout.js';
export { DeadlinePassed, poll, type PollResult, type PollOptions } from './wait/poll.js';
export {
  closeClients,
  newClients,
  environmentSettings,
  type ClientOptions,
  type Clients,
  type EnvironmentSettings,
} from './calls/clients.js';
export {
  selectedCredentials,
  credentialsNotice,
  variablesFor,
  type SelectedCredentials,
} from './calls/selected-credentials.js';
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
export {
  EndpointGone,
  retryingRefusedConnections,
  refusedMs,
  type RefusalOptions,
} from './calls/refused-connections.js';
export { failureOf, type Failure } from './calls/failure-of.js';
export { Ec2Attachments } from './ec2/attachments.js';
export type { ClusterSite, NodeSite } from './ec2/cluster.js';
export { type KeptSnapshot, keptSnapshots } from './ec2/kept-snapshots.js';
export { lossesAhead } from './ec2/previous-instance.js';
export { type AddressLost, findLostAddresses, describeLostAddress } from './ec2/public-address.js';
export {
  type CalledService,
  type ReachedService,
  readVpcRoutes,
  type VpcRoutes,
  subnetRoute,
  type SubnetRoute,
} from './ec2/vpc-routes.js';
export { protectionOf, type Protection } from './ec2/protection.js';
export { Ec2Machines, type Ec2Parts } from './ec2/machines.js';
export { tagKeys, tagOf } from './ec2/tags.js';
export { S3Journal } from './s3/journal.js';
export { S3Lease } from './s3/lease.js';
export { listObjects, type ObjectLocation } from './s3/objects.js';
export { SshPool, type SshPoolOptions, type SshLogin } from './guest/ssh-pool.js';
export { runScript } from './guest/query-guest.js';
export { initialisedCommand, markEmpty, readFormatStage } from './guest/format-mark.js';
export { withdrawInitialise } from './guest/initialise-tag.js';
export { type FileSystemSize, fileSystemSize, growFileSystem } from './guest/file-system.js';
export { SshGuests, type SessionSource } from './guest/guests.js';
export { dataPath, guestStatusSchema, type GuestStatus } from './guest/protocol.js';
export { serviceLogScript } from './guest/scripts/service-log.js';
export { statusScript } from './guest/scripts/status.js';
export { credentialsExpiry } from './observe/credentials-expiry.js';
export { AwsObserver, type AwsObserverOptions } from './observe/aws-observer.js';
export { S3Pins, type Pins } from './s3/pins.js';
export { neededActions, type NeededAction } from './permissions/actions.js';
export { environmentActions } from './permissions/environment-actions.js';
export { withThrottleRetry } from './calls/throttle-retry.js';
export { allows, type Asked, type EvaluatedPolicy } from './permissions/allows.js';
export { diskKeyPolicy, imagePolicy } from './permissions/image-policy.js';
export { operatorPolicy, type PolicyScope } from './permissions/operator-policy.js';
export { withTunnel } from './permissions/tunnel-policy.js';
export type { PolicyDocument } from './permissions/policy-document.js';
export { gossipKeyName, newGossipKey } from './ssm/gossip-key.js';
export { type OutputsOf, publishOutputs } from './ssm/outputs.js';
export { backupKeyFolder, type ParameterFolders, parameterFolders } from './ssm/parameter-folders.js';
export { type BackupContent, type BackupManifest, BackupStore } from './backup/backup-store.js';
export { grantArchiveRead, revokeArchiveRead } from './backup/archive-grant.js';
export { keepImageUntil } from './backup/keep-image.js';
export { type AcceptedPlan, acceptedPlans } from './backup/accepted-plans.js';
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
export { startSnapshot, type VolumeSnapshot, volumeSnapshots } from './backup/volume-snapshots.js';
export {
  type RestoreEntry,
  type RestoreStage,
  S3RestoreJournal,
  type SurvivorRecovery,
  type SurvivorSource,
} from './backup/restore-journal.js';
export { ClusterSecrets, secretLagMs } from './ssm/secrets.js';
export { findImage, type ImageFound } from './ec2/find-image.js';
export { type CurrentRun, type RunPurpose, type RunRecord, S3CurrentRun } from './s3/current-run.js';
export { S3SettingsJournal, type SettingsEntry } from './s3/settings-journal.js';
export type { FinalizationEntry, FinalizationHistory } from './s3/finalization-journal.js';
export { S3FinalizationJournal } from './s3/finalization-journal.js';
export { ensureSnapshotKey, readSnapshotKey } from './s3/snapshot-key.js';
export { type LoginEntry, type LoginEvent, S3LoginJournal } from './s3/login-journal.js';
export { listRuns } from './s3/runs.js';
export { checkBucketOwner, expectBucketOwner } from './s3/bucket-owner.js';
export { bucketExists, ensureBucket } from './s3/ensure-bucket.js';
export { keepUnknownKeys, type ParsedRecord, parseRecord, tryParseRecord } from './s3/stored-record.js';
export { objectText } from './s3/object-text.js';
export { removeObject, removeObjects } from './s3/remove-objects.js';
export { type ClusterInstance, clusterInstances } from './environment/cluster-instances.js';
export type { InstanceFacts } from './ec2/instance.js';
export { callerIdentity, type CallerIdentity } from './environment/account.js';
export { deleteKeyPair, findKeyPair, importKeyPair, type KeyPairFound } from './environment/key-pairs.js';
export { availableZones, listVpcs, type VpcFound } from './environment/networks.js';
export { findInstanceType, type InstanceTypeFound, unfit, zonesWith } from './ec2/instance-types.js';
export { templateVersions, type TemplateVersion } from './environment/template-versions.js';
export { listResources, type Resource, type ResourceKind, resourceKinds } from './environment/resources.js';
export {
  addressesIn,
  type AddressUse,
  findSubnets,
  reservedBlocks,
  type SubnetFound,
} from './environment/subnets.js';
export { type AddressTaken, holdAddresses } from './environment/held-addresses.js';
export {
  foreignResourcesInVpc,
  foreignUsersOfGroups,
  type VpcOwner,
} from './environment/foreign-resources.js';
export { removeResource, unlinkSecurityGroups } from './environment/remove-resource.js';
export {
  detachPolicies,
  findProfile,
  type InstanceRoleFound,
  listInstanceRoles,
  removeInstanceProfile,
  removeInstanceRole,
} from './environment/instance-roles.js';
export { clockOffset } from './preflight/clock-offset.js';
export { type BaseImageFound, newestBase } from './preflight/base-image.js';
export { deniedActions } from './preflight/denied-actions.js';
export { type DiskKey, diskKey } from './preflight/disk-key.js';
export { type DeniedCall, deniedCalls, type PlannedResources } from './preflight/dry-runs.js';
export { isStandardType, processorQuota, type Quota, vpcQuota } from './preflight/quotas.js';
export { quotasBeside } from './preflight/quotas-client.js';
export {
  adoptedEnvironment,
  type AdoptedMount,
  type AdoptedNode,
  type AdoptedSite,
  type Companion,
  siteOf,
} from './adopted/site.js';
export {
  AdoptedObserver,
  type AdoptedObserverOptions,
  type RootSessionSource,
} from './adopted/adopted-observer.js';
export { type ArchiveDigests, S3ArchiveDigests } from './adopted/archive-digests.js';
export { AdoptedGuests } from './adopted/guests.js';
export { Ec2Roots, listRootTasks } from './adopted/roots.js';
export { RootSshPool } from './adopted/root-ssh-pool.js';
export { dryRunReplacement } from './adopted/dry-run-replacement.js';
export { bootModeProblems } from './adopted/image-features.js';
export { type ImageFit, imageNamed, type InstanceFit, instancesFit, unfitFor } from './adopted/image-fit.js';
export { readParameter } from './adopted/secret-parameter.js';
export { adoptedPolicy, type AdoptedScope } from './adopted/adopted-policy.js';
export {
  type CompanionFacts,
  inspectMachine,
  type Listening,
  type MachineFacts,
  type ServerFacts,
  type ServerSearch,
} from './adopted/survey.js';
export { type InstanceSelection, type InstanceSurvey, surveyInstances } from './adopted/survey-instances.js';
export { shownHostKey } from './ssh/shown-host-key.js';
export { trialEnvironment } from './adopted/trial-policy.js';
export { carryLimits, savedFilesName } from './adopted/scripts/node-files.js';
export {
  type EmptyStartAnswer,
  overwrittenFiles,
  packNodeFiles,
  tryEmptyStart,
  tryImage,
} from './adopted/trial-checks.js';
export {
  makeMachineWithoutData,
  makeTrialMachine,
  type TrialMachine,
  type TrialRequest,
  userDataOf,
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
export { type UnfinishedModification, volumesBeingModified } from './ec2/volume-modifications.js';
export type { VolumeUse } from './ec2/volume-tags.js';
export { markFounding, parseVolumeUse, volumeUseCommand, volumeUses } from './ec2/volume-tags.js';
export {
  markVolumesRemoved,
  readVolumeNodes,
  removedNode,
  updateMemberTags,
} from './environment/resize-tags.js';
