import { addressInvariants } from './data/addresses.js';
import { adoptionInvariants } from './data/adoption.js';
import { archiveInvariants } from './data/archive.js';
import { backupCopyInvariants } from './data/backup-copies.js';
import { backupInvariants } from './data/backups.js';
import { indexOrderInvariants } from './data/index-order.js';
import { initScriptInvariants } from './data/init-scripts.js';
import { stagedCopyInvariants } from './data/staged-copies.js';
import { survivorInvariants } from './data/survivors.js';
import { clusterNameInvariants } from './data/cluster-names.js';
import { cassandraDataRepairInvariants } from './data/cassandra-data-repairs.js';
import { cassandraInvariants } from './data/cassandra.js';
import { consulAgentInvariants } from './data/consul-agents.js';
import { dataHealthInvariants } from './data/data-health.js';
import { overrideInvariants } from './data/overrides.js';
import { powerLossInvariants } from './data/power-loss.js';
import { definitionInvariants } from './data/definitions.js';
import { carriedFileInvariants } from './data/carried-files.js';
import { openSearchInvariants } from './data/opensearch.js';
import { describedInvariants } from './data/described.js';
import { diagnosisInvariants } from './data/diagnosis.js';
import { stalledVolumeInvariants } from './data/stalled-volume.js';
import { distanceInvariants } from './data/distance.js';
import { describedCreationInvariants } from './data/described-creation.js';
import { emptyStartInvariants } from './data/empty-start.js';
import { adviceInvariants } from './data/advice.js';
import { waitInvariants } from './data/waits.js';
import { evidenceInvariants } from './data/evidence.js';
import { formattingInvariants } from './data/formatting.js';
import { imageInvariants } from './data/images.js';
import { keptStateInvariants } from './data/kept-state.js';
import { leaseInvariants } from './data/leases.js';
import { loginInvariants } from './data/logins.js';
import { logicalSlotInvariants } from './data/logical-slots.js';
import { membershipInvariants } from './data/membership.js';
import { mongodbInvariants } from './data/mongodb.js';
import { isolationInvariants } from './data/isolation.js';
import { failingMemberInvariants } from './data/failing-members.js';
import { kafkaInvariants } from './data/kafka.js';
import { localSecretInvariants } from './data/local-secrets.js';
import { busyClusterInvariants } from './data/busy-clusters.js';
import { roleInvariants } from './data/roles.js';
import { newNodeInvariants } from './data/new-nodes.js';
import { newerRecordInvariants } from './data/newer-records.js';
import { onlyCopyInvariants } from './data/only-copies.js';
import { operationInvariants } from './data/operations.js';
import { postgresInvariants } from './data/postgres.js';
import { otherDataInvariants } from './data/other-data.js';
import { productionInvariants } from './data/production.js';
import { postgresRecoveryInvariants } from './data/postgres-recovery.js';
import { postgresUpgradeInvariants } from './data/postgres-upgrades.js';
import { remedyInvariants } from './data/remedies.js';
import { prunedImageInvariants } from './data/pruned-images.js';
import { removalInvariants } from './data/removal.js';
import { restoreCheckInvariants } from './data/restore-checks.js';
import { revokedLoginInvariants } from './data/revoked-logins.js';
import { rollbackInvariants } from './data/rollback.js';
import { resizeInvariants } from './data/resize.js';
import { rotationInvariants } from './data/rotation.js';
import { secretInvariants } from './data/secrets.js';
import { terraformInvariants } from './data/terraform.js';
import { throttlingInvariants } from './data/throttling.js';
import { volumeInvariants } from './data/volumes.js';
import { drillInvariants } from './data/drill.js';
import { monitoringInvariants } from './data/monitoring.js';
import { peerRemovalInvariants } from './data/peer-removal.js';
import { restartInvariants } from './data/restarts.js';
import { successorInvariants } from './data/successors.js';
import { verifiedWriteInvariants } from './data/verified-writes.js';
import { workloadInvariants } from './data/workloads.js';
import { checkPointRules } from './engine/check-point-rules.js';
import { checkResultRules } from './engine/check-result-rules.js';
import { dataRules } from './engine/data-rules.js';
import { groupRules } from './engine/group-rules.js';
import { monitorRules } from './engine/monitor-rules.js';
import { moveRules } from './engine/move-rules.js';
import { planRules } from './engine/plan-rules.js';
import { repairRules } from './engine/repair-rules.js';
import { restartRules } from './engine/restart-rules.js';
import { rootRules } from './engine/root-rules.js';
import { runRules } from './engine/run-rules.js';
import { scalingGroupRules } from './engine/scaling-group-rules.js';
import { takeDownRules } from './engine/take-down-rules.js';
import { wayBackRules } from './engine/way-back-rules.js';
import type { DataInvariant, Mutation } from './mutation.js';

const engineSources = 'packages/rolling-upgrade/src';

/**
 * The mutation tests for the upgrade engine's safety rules, in the order of its `docs/invariants.md`. Their paths are relative to the
 * engine's `src`.
 */
export const engineRules: readonly Mutation[] = [
  ...planRules,
  ...takeDownRules,
  ...moveRules,
  ...rootRules,
  ...dataRules,
  ...runRules,
  ...wayBackRules,
  ...repairRules,
  ...groupRules,
  ...checkPointRules,
  ...checkResultRules,
  ...monitorRules,
  ...restartRules,
  ...scalingGroupRules,
];

/** The data invariants of docs/design/invariants.md. */
export const dataInvariants: readonly DataInvariant[] = [
  ...terraformInvariants,
  ...volumeInvariants,
  ...formattingInvariants,
  ...removalInvariants,
  ...operationInvariants,
  ...leaseInvariants,
  ...throttlingInvariants,
  ...loginInvariants,
  ...secretInvariants,
  ...rotationInvariants,
  ...openSearchInvariants,
  ...describedInvariants,
  ...resizeInvariants,
  ...addressInvariants,
  ...definitionInvariants,
  ...rollbackInvariants,
  ...adoptionInvariants,
  ...postgresInvariants,
  ...postgresUpgradeInvariants,
  ...postgresRecoveryInvariants,
  ...describedCreationInvariants,
  ...emptyStartInvariants,
  ...initScriptInvariants,
  ...carriedFileInvariants,
  ...mongodbInvariants,
  ...membershipInvariants,
  ...cassandraInvariants,
  ...cassandraDataRepairInvariants,
  ...clusterNameInvariants,
  ...remedyInvariants,
  ...restoreCheckInvariants,
  ...keptStateInvariants,
  ...backupCopyInvariants,
  ...backupInvariants,
  ...stagedCopyInvariants,
  ...survivorInvariants,
  ...evidenceInvariants,
  ...adviceInvariants,
  ...waitInvariants,
  ...diagnosisInvariants,
  ...stalledVolumeInvariants,
  ...distanceInvariants,
  ...failingMemberInvariants,
  ...kafkaInvariants,
  ...dataHealthInvariants,
  ...overrideInvariants,
  ...powerLossInvariants,
  ...isolationInvariants,
  ...roleInvariants,
  ...busyClusterInvariants,
  ...newNodeInvariants,
  ...archiveInvariants,
  ...productionInvariants,
  ...otherDataInvariants,
  ...indexOrderInvariants,
  ...logicalSlotInvariants,
  ...onlyCopyInvariants,
  ...verifiedWriteInvariants,
  ...peerRemovalInvariants,
  ...consulAgentInvariants,
  ...prunedImageInvariants,
  ...imageInvariants,
  ...newerRecordInvariants,
  ...workloadInvariants,
  ...drillInvariants,
  ...monitoringInvariants,
  ...localSecretInvariants,
  ...revokedLoginInvariants,
  ...restartInvariants,
  ...successorInvariants,
];

/** All mutation tests, with their rule names prefixed by `engine: ` or `data/ID: `. */
export const allMutations: readonly Mutation[] = [
  ...engineRules.map((mutation): Mutation => ({
    ...mutation,
    rule: `engine: ${mutation.rule}`,
    file: `${engineSources}/${mutation.file}`,
    test: [`${engineSources}/${mutation.test[0]}`, mutation.test[1]],
  })),
  ...dataInvariants.flatMap(({ id, rules, callSites }) =>
    [...rules, ...callSites].map((mutation) => ({ ...mutation, rule: `data/${id}: ${mutation.rule}` })),
  ),
];

/** Selects the mutations of `group` whose rule contains any of `filters`. Omit either to select all. */
export function selectMutations(
  mutations: readonly Mutation[],
  { group, filters = [] }: { readonly group?: string | undefined; readonly filters?: readonly string[] },
): readonly Mutation[] {
  return mutations
    .filter(({ rule }) => group === undefined || rule.split(/[/:]/)[0] === group)
    .filter(({ rule }) => filters.length === 0 || filters.some((filter) => rule.includes(filter)));
}
