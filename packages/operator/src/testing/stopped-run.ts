import { Scenario } from '@moult/rolling-upgrade/simulator';
import type { Entry, Plan } from '@moult/rolling-upgrade/internal';
import { type ClusterSession, recordsOf, runnerOf } from '../provisioned/session/cluster-session.js';
import { observeCurrentRun, newRun } from '../state/current-run.js';

/** Stores the journal of an upgrade that has set its guard, and halted before the first node. */
export async function recordHaltedRun(session: ClusterSession): Promise<Plan> {
  const scenario = new Scenario({ seed: 1, nodes: 3 });
  const plan = await scenario.mustPlan('upgrade', '2');
  scenario.world.service.unsafe = [{ node: 'kv-1', setting: 'learner', value: 'true', because: 'no vote' }];
  await scenario.runOnce(plan);
  await recordRun(session, await scenario.world.journal.read(0));
  return plan;
}

/** Stores these entries as the journal of the cluster's current upgrade. */
export async function recordRun(session: ClusterSession, entries: readonly Entry[]): Promise<void> {
  const records = recordsOf(session);
  const { journal } = newRun(runnerOf(session), records, {
    intent: 'upgrade',
    release: session.release.name,
    after: await observeCurrentRun(records),
  });
  for (const entry of entries) await journal.append(entry);
}
