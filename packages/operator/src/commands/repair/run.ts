import { CommandFailed } from '@moult/service';
import {
  loadBothDefinitions,
  requireRecord,
  createNoClusterRefusal,
} from '../../locate/recorded-sessions.js';
import { readProvisioned } from '../../provisioned/rollout/provisioned-cluster.js';
import type { ClusterSession, CommandSession } from '../../provisioned/session/cluster-session.js';
import { releaseName } from '../../state/deployment-record.js';
import { recordDeployment } from '../apply/record-deployment.js';
import { create } from '../../provisioned/rollout/create.js';
import { type OpenProvisioned, requireDefinition } from '../command.js';
import { repairAutomatically } from './automatic-repair.js';
import type { CommandRequest } from './index.js';

/** Replaces failed nodes, using the definition that the environment runs. Edits in `moult.config.ts` are ignored. */
export async function runProvisioned(
  opened: OpenProvisioned<CommandSession>,
  { auto }: CommandRequest,
): Promise<void> {
  if (auto !== true) return repairFailedNodes(opened.session);
  return repairAutomatically(await loadBothDefinitions(requireDefinition(opened), opened.session));
}

/** Repairs every node that needs it, and resumes an unfinished repair. */
async function repairFailedNodes(session: CommandSession): Promise<void> {
  const record = await requireRecord(session);
  const { stack, situation } = await readProvisioned(session);
  // Refuses to repair a destroyed cluster, whose deployment record still exists as long as its data volumes do.
  if (stack === null) throw createNoClusterRefusal(session);
  if (situation.kind === 'created' && situation.releases.length > 1) {
    const because = `The nodes run ${situation.releases.join(' and ')}. Finish the upgrade with apply, or undo it with rollback: both replace failed nodes first.`;
    throw CommandFailed.of('other-release', 4, because, session.hints.other('rollback'));
  }
  const beforeApply = async (leased: ClusterSession): Promise<void> => {
    const { current, previous } = record;
    // Updates the deployment record to say whether the repair uses the current or the previous definition. The record may be wrong if an
    // upgrade or a rollback stopped before it replaced a node.
    if (previous === null || releaseName(previous) === releaseName(current)) return;
    const direction = leased.release.name === releaseName(current) ? 'forward' : 'back';
    if (direction !== record.direction) await recordDeployment(leased, { ...record, direction });
  };
  await create(session, [], { beforeApply });
}
