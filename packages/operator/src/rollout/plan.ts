import type { ExitCode } from '@moult/service';
import { sayDetails } from '../program/say.js';
import { cautionLine, idleLines, planLines, shortPlanLines } from '../render/plan-lines.js';
import { runUnderWay } from '../operations/current-run.js';
import { expectedLine } from './expected.js';
import {
  describeUnfinished,
  readFinalizations,
  refuseVersionChange,
  unfinishedFinalization,
} from './finalization-state.js';
import type { ManagedCluster, PlannedRollout } from './managed-cluster.js';
import { decideAction } from './next-action.js';
import { readPlanNames } from './plan-names.js';
import { planRollout, upgradeRequest } from './plan-rollout.js';
import { runLines } from './status.js';

/** Prints what an upgrade would do, in which order and why. Changes nothing. Returns 2 if there are changes. */
export async function planCluster(
  cluster: ManagedCluster,
  answer: (plan: unknown) => void,
): Promise<ExitCode> {
  const { runner, last } = cluster;
  decideAction('plan', cluster);
  const request = upgradeRequest(cluster);
  if (runUnderWay(last) !== null)
    for (const line of runLines(last, runner.hints, runner.roleNames)) runner.say(line);
  const { hasChanges, result, target } = await cluster.preview();
  const planned = target === null ? null : await planRollout(target, request);
  await checkFinalization(cluster, planned);
  if (target !== null && planned?.kind === 'planned') {
    const { plan, seen } = planned;
    const names = await readPlanNames(target.deployment, plan, seen);
    sayDetails(runner.say, planLines(plan, seen, names), shortPlanLines(plan, seen, names));
    runner.say(expectedLine(plan));
    answer({ ...result, roll: plan });
    return 2;
  }
  const isIdle = planned?.kind === 'nothing-to-do';
  if (isIdle) for (const line of idleLines(planned)) runner.say(line);
  answer({ ...result, roll: null, ...(isIdle ? { cautions: planned.cautions } : {}) });
  return hasChanges ? 2 : 0;
}

async function checkFinalization(
  { records, runner }: ManagedCluster,
  planned: PlannedRollout | null,
): Promise<void> {
  const finalizations = await readFinalizations(records);
  refuseVersionChange(finalizations, planned, runner.hints);
  const begun = unfinishedFinalization(finalizations);
  if (begun !== null)
    runner.say(
      cautionLine(`The ${describeUnfinished(begun)}. Finish it with: ${runner.hints.other('finalize')}`),
    );
}
