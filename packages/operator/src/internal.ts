export { accessFrom, accessTo, type CloudAccess } from './account/cloud-access.js';
export { defaultStateBucket } from './account/default-state-bucket.js';
export { verifyBucketOwner } from './account/state-bucket.js';
export { sshRoute, type SshRouteRequest } from './account/ssh-route.js';
export { adopt, checkBeforeMove } from './adopted/adopt.js';
export { hintsFor } from './adopted/adopted-command-hints.js';
export { type Account, withAccount } from './adopted/cluster/account.js';
export { loadAdoptableService, type ServiceEntry } from './adopted/cluster/services.js';
export { moveRootData } from './adopted/move-root-data.js';
export { surveyCluster } from './adopted/survey/survey-cluster.js';
export { readTerraformState, type TerraformInstances } from './adopted/survey/terraform-state.js';
export type { Config } from './config/config.js';
export { ConfigUnreadable } from './config/load.js';
export { mergeConfig } from './config/merge.js';
export { sources } from './config/sources.js';
export { childEnvironment } from './program/child-environment.js';
export { confirmer, type Terminal, terminalOf } from './program/confirm.js';
export { type Interrupts, neverInterrupted, onSignals } from './program/interrupts.js';
export { readTextFile } from './program/read-text-file.js';
export { findingLines } from './adopted/survey/finding.js';
export { printJson, say } from './program/say.js';
export { manageAccess } from './provisioned/commands/access.js';
export { listClusterResources, resourceLines } from './provisioned/commands/cluster-resources.js';
export { preflight } from './provisioned/commands/preflight.js';
export { removeEnvironment } from './provisioned/commands/remove-environment.js';
export { upgradeWithBackup } from './backup/release-backup.js';
export { create } from './provisioned/commands/create.js';
export { rollback } from './provisioned/commands/operate.js';
export { type ClusterSession } from './provisioned/session/cluster-session.js';
export { setUpAccount } from './provisioned/commands/setup.js';
export {
  type KeptEnvironment,
  openThrowaway,
  type OpenThrowaway,
  type Throwaway,
  throwawayName,
} from './provisioned/commands/throwaway.js';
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
export { type CommandHints, commandHints } from './render/command-hints.js';
export { leadershipOf } from './render/leadership.js';
export { printedPlan } from './render/plan-lines.js';
export { shellWord } from './render/shell-word.js';
export { withAppliedChanges } from './report/applied-changes.js';
export { machineDescription } from './report/environment.js';
export { clusterValues, emptyObservation } from './rollout/members.js';
export type { ClusterDefinition } from './config/define-cluster.js';
export { checkDefinition, loadClusters, selectCluster, selectClusters } from './definition/load.js';
export { findDescriptionDigest } from './defined/rehearsal-gate.js';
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
export { rehearseAdopted } from './defined/adopted-change.js';
export {
  type DefinedCluster,
  resolveDefinedCluster,
  definedConfig,
  type DefinedInvocation,
} from './defined/context.js';
export { toDeployment as definedRelease } from './defined/defined-release.js';
export { compareGuestScripts } from './defined/guest-scripts.js';
export { buildImageDefinition } from './defined/image-definition.js';
export { type CopySource, readCopySource } from './defined/copy-source.js';
export { readRunningSource } from './defined/running.js';
export { parseChecks } from './checks/runner-checks.js';
export { moultBuild } from './program/moult-build.js';
export { columnLines } from './render/column-lines.js';
export { openBuildContext } from './build/build-context.js';
export { buildFromScript } from './build/build-from-script.js';
export { buildImages } from './build/build-images.js';
export { prepareForBackup } from './backup/initial-size.js';
export { differences } from './definition/differences.js';
export { findMixedEdits, refusedEdits } from './defined/change-notes.js';
export { observeCurrentRun } from './operations/current-run.js';
export { decryptSnapshot } from './backup/decrypt-snapshot.js';
