import { tmpdir } from 'node:os';
import { poll } from '@moult/aws/internal';
import { emptyObservation } from '@moult/operator/internal';
import type { ObservedService } from '@moult/rolling-upgrade/internal';
import { watchCluster } from '../cluster/watched-cluster.js';
import type { ScenarioContext } from './scenario.js';

/** The pause between two queries (ms). A query may start several programs, so it is the slower part. */
const everyMs = 250;

/** Lists the reasons why a member has not caught up. Empty once its data is current. Pure. */
export function listPendingWork(
  { members }: Pick<ObservedService, 'members'>,
  node: string,
): readonly string[] {
  const answer = members.find((member) => member.node === node)?.answer;
  return answer?.kind === 'answered' ? (answer.waitsFor ?? []) : [`${node} does not answer`];
}

/** Waits until a replaced member passes its service's checks for having caught up. Rejects after `deadlineMs`. */
export async function waitForCatchUp(
  { session, description }: Pick<ScenarioContext, 'description' | 'session'>,
  node: string,
  limits: { readonly deadlineMs: number; readonly signal: AbortSignal },
): Promise<void> {
  await using cluster = await watchCluster(session, description);
  const { service } = session.release;
  const rules = service.rules(emptyObservation, '');
  const driver = service.driver({ rules, connection: cluster.reach, snapshots: tmpdir() });
  await poll(
    async () => {
      const seen = await driver.look(cluster.reach.nodes, { stopping: [], returning: [node] });
      const pending = listPendingWork(seen, node);
      return pending.length === 0
        ? { kind: 'done', value: undefined }
        : { kind: 'not-yet', because: pending.join('; ') };
    },
    { what: `${node} to catch up`, everyMs, ...limits },
  );
}
