import type { ClusterDescription } from '@moult/cluster-stack/internal';
import { runningVersions } from '../../rollout/finalization-state.js';
import type { DataVersions } from '../../rollout/version-step.js';
import { observeStack } from './stack-target.js';
import type { ClusterSession } from '../session/cluster-session.js';

/** Observes which versions the data of a running cluster has. The caller has opened SSH. */
export async function observeDataVersions(
  session: ClusterSession,
  stack: ClusterDescription,
): Promise<DataVersions> {
  const { cloud, service } = await observeStack(session, stack);
  const responding = service.members.flatMap(({ node, answer }) => (answer.kind === 'answered' ? node : []));
  const others = stack.nodes.flatMap(({ name, volumeId }) => (responding.includes(name) ? [] : volumeId));
  return {
    running: runningVersions(service),
    lastUsed: cloud.volumes.flatMap(({ id, version }) => (others.includes(id) ? (version ?? []) : [])),
  };
}
