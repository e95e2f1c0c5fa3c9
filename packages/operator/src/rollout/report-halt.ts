import type { Plan, RunEnd } from '@moult/rolling-upgrade';
import { describeCauses } from '../diagnosis/remedies.js';
import { entriesOf } from '../operations/current-run.js';
import { reportOutcome } from '../program/outcome.js';
import { explainRunEnd } from '../render/describe-run-end.js';
import type { Deployment, ManagedCluster, RepairAdvice } from './managed-cluster.js';
import { adviseStoppedRun } from './stopped-run-advice.js';

/** Prints a halt with the members' current problems, and the command that follows from them. Returns the exit code. */
export async function reportHalt(
  { runner, records }: Pick<ManagedCluster, 'records' | 'runner'>,
  deployment: Deployment,
  {
    run,
    plan,
    end,
  }: { readonly run: string; readonly plan: Plan; readonly end: RunEnd & { kind: 'halted' } },
): Promise<3> {
  const { hints, roleNames: roles } = runner;
  // The journal and the observation only improve the advice, so the halt is printed even if they cannot be read.
  const [entries, found] = await Promise.all([
    entriesOf(records, run).catch(() => []),
    observeCauses(deployment).catch(() => null),
  ]);
  const own = explainRunEnd(end, hints, hints.other('status'), { entries, roles });
  const advice = adviseStoppedRun(hints, { plan, phase: end }, found?.repair);
  reportOutcome(runner, {
    ...own,
    ...advice,
    lines: [...own.lines, ...(found?.causes ?? []), ...(advice?.lines ?? [])],
  });
  return 3;
}

async function observeCauses(
  deployment: Deployment,
): Promise<{ readonly causes: readonly string[]; readonly repair: RepairAdvice } | null> {
  if (deployment.adviseRepair === undefined) return null;
  const seen = await deployment.report.observe();
  return { causes: describeCauses(seen), repair: await deployment.adviseRepair(seen) };
}
