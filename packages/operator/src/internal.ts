export { certificatesIn } from '@moult/member-probe/internal';
export { accessFrom, accessTo, type CloudAccess } from './account/cloud-access.js';
export { defaultStateBucket } from './account/default-state-bucket.js';
export { verifyBucketOwner } from './account/state-bucket.js';
export { sshRoute, type SshRouteRequest } from './account/ssh-route.js';
export { adopt, checkBeforeMove } from './adopted/adopt.js';
export { adoptedHints, definedHints } from './locate/hints.js';
export { type Account, withAdoptedAccount } from './adopted/cluster/account.js';
export { loadAdoptableService, type ServiceEntry } from './adopted/cluster/services.js';
export { moveRootData } from './adopted/move-root-data.js';
export { surveyCluster } from './adopted/survey/survey-cluster.js';
export { readTerraformState, type TerraformInstances } from './adopted/survey/terraform-state.js';
export type { Config } from './account/settings/config.js';
export { ConfigUnreadable } from './account/settings/load.js';
export { mergeConfig } from './account/settings/merge.js';
export { nameSetting, sources } from './account/settings/sources.js';
export { childEnvironment } from './account/child-environment.js';
export { type Interrupts, neverInterrupted } from './messages/interrupts.js';
export { readTextFile } from './account/read-text-file.js';
export { findingLines } from './adopted/survey/finding.js';
export { accessCommand } from './commands/access/index.js';
export type { Command } from './commands/command.js';
export { createCommand } from './commands/create/index.js';
export { finalizeCommand } from './commands/finalize/index.js';
export { preflightCommand } from './commands/preflight/index.js';
export { readImageStandings } from './commands/prune-images/read-standings.js';
export { resumeCommand } from './commands/resume/index.js';
export { rollbackCommand } from './commands/rollback/index.js';
export { upgradeCommand } from './commands/upgrade/index.js';
export type { ThrowawayAccess } from './locate/by-definition.js';
export { listClusterResources, resourceLines } from './commands/destroy/cluster-resources.js';
export type { BackupList } from './commands/backup/run.js';
export type { LaterEvent } from './commands/journal/index.js';
export { type Outputs, parametersOf } from './provisioned/rollout/outputs.js';
export { removeEnvironment } from './commands/destroy/remove-environment.js';
export { type ClusterSession, secretsOf } from './provisioned/session/cluster-session.js';
export { setUpAccount } from './commands/setup/setup.js';
export {
  type KeptEnvironment,
  openThrowaway,
  type OpenThrowaway,
  type Throwaway,
  throwawayName,
} from './commands/rehearse/throwaway.js';
export {
  type ClusterTarget,
  type ObservedCluster,
  openForObservation,
} from './provisioned/engine/open-cluster.js';
export { type Finding, findingLine } from './provisioned/preflight/finding.js';
export type { ClusterRelease } from './provisioned/release/desired-deployment.js';
export type { SessionOptions } from './provisioned/session/open-session.js';
export { defaults } from './provisioned/session/resolve-settings.js';
export { readStackDescription } from './provisioned/stack/read-stack-description.js';
export { findTerraform } from './provisioned/terraform/find-terraform.js';
export { Terraform } from './provisioned/terraform/terraform.js';
export { readToolVersions } from './provisioned/terraform/tool-versions.js';
export { type CommandHints, commandHints } from './messages/command-hints.js';
export { summariseHalt } from './messages/describe-run-end.js';
export { WaitLines } from './messages/wait-lines.js';
export { leadershipOf } from './messages/leadership.js';
export { describeDeadlines, printedPlan } from './messages/plan-lines.js';
export { shellWord } from './messages/shell-word.js';
export { withAppliedChanges } from './rollout/report/applied-changes.js';
export { machineDescription } from './rollout/report/environment.js';
export { findSuspect, quoteLog, readServiceLogs, type ServiceLogs } from './rollout/diagnosis/service-log.js';
export { clusterValues, emptyObservation } from './rollout/members.js';
export type { ClusterDefinition } from './account/settings/define-cluster.js';
export { checkDefinition, loadClusters, selectCluster, selectClusters } from './definition/load.js';
export { findDescriptionDigest } from './commands/apply/rehearsal-gate.js';
export {
  readRehearsalRecord,
  type RehearsalRecord,
  removeRehearsalRecord,
  writeRehearsalRecord,
} from './definition/rehearsal-record.js';
export {
  type ClusterSource,
  imageIdentity,
  recipeDigest,
  type ResolvedCluster,
} from './definition/resolved.js';
export { rehearseAdopted } from './commands/apply/adopted-change.js';
export {
  type DefinedCluster,
  resolveDefinedCluster,
  definedConfig,
  type DefinedInvocation,
} from './locate/defined-cluster.js';
export { toDeployment as definedRelease } from './locate/defined-release.js';
export { compareGuestScripts } from './commands/apply/guest-scripts.js';
export { buildImageDefinition } from './definition/image-definition.js';
export { type CopySource, readCopySource } from './commands/rehearse/copy-source.js';
export { readRunningSource } from './locate/running.js';
export { parseChecks } from './rollout/checks/runner-checks.js';
export { moultBuild } from './definition/moult-build.js';
export { columnLines } from './messages/column-lines.js';
export { openBuildContext } from './commands/build/build-context.js';
export { buildFromScript } from './commands/build/build-from-script.js';
export { buildImages } from './commands/build/build-images.js';
export { prepareForBackup } from './backup/initial-size.js';
export { differences } from './definition/differences.js';
export { findMixedEdits, refusedEdits } from './commands/apply/change-notes.js';
export { observeCurrentRun } from './state/current-run.js';
export { decryptSnapshot } from './backup/decrypt-snapshot.js';
export { loadReport } from './rollout/report/load-report.js';
export { replaceFile } from './definition/stored-json.js';
