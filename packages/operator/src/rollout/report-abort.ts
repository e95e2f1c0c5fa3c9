import type { RunRecord } from '@moult/aws/internal';
import { countNodesAfter, diagnose } from '@moult/rolling-upgrade';
import {
  listProblems,
  type Observation,
  type Plan,
  type Progress,
  type RunEnd,
} from '@moult/rolling-upgrade/internal';
import type { NextStep } from '@moult/service/internal';
import { createRunStop, describeAbort, explainRunEnd, undoLines } from '../messages/describe-run-end.js';
import { CommandStopped } from '../messages/outcome.js';
import { observeCurrentRun } from '../state/current-run.js';
import { chooseStep, formatStep } from '../state/next-step.js';
import { readUnfinished } from '../state/unfinished.js';
import type { OperationScope } from '../state/with-operation.js';
import { describeCauses } from './diagnosis/remedies.js';
import { adviseRepair } from './idle-advice.js';
import type { AdmittedCluster, Deployment, NodeAdvice } from './managed-cluster.js';
import { runSituation } from './situation.js';

/** A run that has ended with an abort. */
interface AbortedRun {
  readonly end: RunEnd & { readonly kind: 'finished' };
  readonly plan: Plan;
  readonly record: Pick<RunRecord, 'purpose'>;
}

/** Describes the end of an aborted run, with the advice that `status` would give. The journal knows only the nodes that the run has stopped. */
export async function explainAbort(
  { runner, records, context, scope }: AdmittedCluster,
  deployment: Deployment,
  { end, plan, record }: AbortedRun,
): Promise<{ readonly stop: CommandStopped; readonly after?: Observation }> {
  const status = runner.hints.other('status');
  const known = await Promise.all([deployment.report.observe(), observeCurrentRun(records)]).catch(
    () => null,
  );
  if (known === null) return { stop: createRunStop(runner, end, status) };
  const [after, last] = known;
  const { repair, differences } =
    (await deployment.adviseOnNodes(after).catch(() => null)) ?? diagnoseNodes(plan, last.progress, after);
  const unhealthy = repair.out.filter((node) =>
    after.service.members.some((one) => one.node === node && listProblems(one).length > 0),
  );
  const others = unhealthy.filter((node) => !end.left.includes(node));
  if (others.length > 0) runner.say(`unhealthy or unreachable: ${others.join(', ')}`);
  for (const line of undoLines(last.progress.undos, 'The next upgrade or rollback undoes it'))
    runner.say(line);
  for (const line of describeCauses(after)) runner.say(line);
  const situation = runSituation(last, false) ?? { kind: 'created', applied: plan.release, releases: [] };
  const advice = adviseRepair(situation, context, repair, last.progress);
  const next = repair.out.length > 0 ? advice.next : await adviseOnHealthy(scope, record, differences);
  const lines = [
    ...describeAbort(end.left, unhealthy),
    ...advice.lines.filter((line) => !line.startsWith('still out: ')),
    ...(differences?.problems ?? []),
  ];
  const outcome = { ...explainRunEnd(end, runner.hints, next ?? status, {}), lines };
  return { stop: new CommandStopped('needs-operator', outcome), after };
}

/** The findings if the advice cannot be read. A node that the run has left unverified needs its recovery even if it is healthy. */
function diagnoseNodes(plan: Plan, progress: Progress, seen: Observation): NodeAdvice {
  const nodes = plan.nodes.slice(0, plan.resize && countNodesAfter(plan, progress));
  const { out, unreachable } = diagnose({ ...plan, nodes }, seen);
  const left = progress.phase.kind === 'finished' ? progress.phase.left : [];
  return {
    repair: { out: [...new Set([...left, ...out])], problems: [], ...(unreachable && { unreachable }) },
  };
}

/** The next command if every member is healthy. The abort of a rotation's run leaves the rotation unfinished. */
async function adviseOnHealthy(
  scope: OperationScope,
  { purpose }: AbortedRun['record'],
  differences: NodeAdvice['differences'],
): Promise<NextStep> {
  const all = purpose === 'rotation' ? await readUnfinished(scope).catch(() => []) : [];
  const rotation = all.find(({ kind }) => kind === 'rotation');
  if (rotation === undefined) return differences?.next ?? scope.hints.other('plan');
  return formatStep(chooseStep(rotation, scope.request, all), scope.hints);
}
