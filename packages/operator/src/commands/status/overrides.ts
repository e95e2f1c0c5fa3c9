import { errorMessage } from '@moult/rolling-upgrade/internal';
import { readStackOverrides } from '../../provisioned/rollout/stack-overrides.js';
import { type MemberSession, recordsOf } from '../../provisioned/session/cluster-session.js';
import { type OverrideReport, reportUnread } from '../../rollout/overrides.js';
import { appliedDeployment, readDeployment } from '../../state/deployment-record.js';
import type { Running } from './missing-protections.js';

/** Reads the values that override the definition that was applied last. Undefined if there is none. Never rejects. */
export async function readAppliedOverrides(
  session: MemberSession,
  { stack, nodes }: Running,
): Promise<OverrideReport | undefined> {
  const { overrides: sources = [] } = session.release.service;
  if (stack === null || sources.length === 0) return undefined;
  try {
    const record = await readDeployment(recordsOf(session));
    if (record === null) return undefined;
    const { service, clusterSettings = {} } = appliedDeployment(record).definition;
    const settings = { service: service.settings, cluster: clusterSettings };
    return await readStackOverrides(session, stack, nodes, { sources, settings });
  } catch (error) {
    const all = stack.nodes.map(({ name }) => name);
    return reportUnread(sources, all, errorMessage(error));
  }
}
