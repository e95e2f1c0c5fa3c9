import { retagCluster } from '@moult/aws/internal';
import { type ClusterSource, digestOf } from '../../definition/resolved.js';
import {
  clusterId,
  readCurrentStackState,
  recordsOf,
  type AccountSession,
} from '../../provisioned/session/cluster-session.js';
import {
  appliedDeployment,
  type DeploymentRecord,
  readDeployment,
  settledDeployment,
  writeDeployment,
} from '../../state/deployment-record.js';
import { readRunning } from '../../locate/running.js';

/**
 * Updates the tags of existing resources, then stores the deployment record. The order matters: after a kill, the old record still lists
 * the tags to remove.
 */
export async function recordDeployment(
  leased: AccountSession,
  record: DeploymentRecord,
  contents?: ClusterSource['contents'],
): Promise<void> {
  const records = recordsOf(leased);
  const stored = await readDeployment(records);
  const before = stored === null ? {} : appliedDeployment(stored).definition.tags;
  const { tags } = appliedDeployment(record).definition;
  if (digestOf(before) !== digestOf(tags)) {
    const { role = null, profile = null } = (await readCurrentStackState(leased)) ?? {};
    const remove = Object.keys(before).filter((key) => !Object.hasOwn(tags, key));
    await retagCluster(leased.clients, { ...clusterId(leased), role, profile }, { set: tags, remove });
  }
  await writeDeployment(records, record, contents);
}

/** Records the number of nodes at which a resize has ended. */
export async function recordSize(leased: AccountSession, nodes: number): Promise<void> {
  const { record, releases, dataReleases } = await readRunning(leased);
  const previous = record && settledDeployment(record, dataReleases ?? releases);
  if (previous === null || previous.definition.nodes === nodes) return;
  const current = { ...previous, definition: { ...previous.definition, nodes } };
  await writeDeployment(recordsOf(leased), { version: 1, current, previous, direction: 'forward' });
}
