import type { RunRecord } from '@moult/aws';
import { errorMessage, type Observation } from '@moult/rolling-upgrade';
import type { ExitCode } from '@moult/service';
import { isDone, reportRunEnd } from '../render/describe-run-end.js';
import { printedPlan } from '../render/plan-lines.js';
import type { CommandEnd } from '../report/run-report.js';
import { writeReport } from '../report/write-report.js';
import { type Confirm, confirmWriteLoss } from './confirm-write-loss.js';
import { currentRun, journalOf, newRun, type RunSeen, runToResume } from './current-run.js';
import { executeRun, type RunToExecute } from './execute-run.js';
import type { Deployment, ManagedCluster, PlannedRollout, Target } from './managed-cluster.js';
import { recoveryCommand } from './recovery-command.js';
import { verifyConverged } from './verify-converged.js';

/** A plan to begin. */
interface NewRollout {
  readonly target: Target;
  readonly planned: Extract<PlannedRollout, { readonly kind: 'planned' }>;
  /** If another run has begun since this one was read, the new run does not. */
  readonly last: RunSeen;
  /** Without it, a plan that discards writes is refused. */
  readonly confirm?: Confirm | undefined;
}

/** Begins a run and takes it to its end. */
export async function startRun(
  cluster: ManagedCluster,
  { target, planned, last, confirm }: NewRollout,
): Promise<ExitCode> {
  const { runner, records } = cluster;
  const { plan, seen } = planned;
  await confirmWriteLoss(plan, confirm);
  for (const line of printedPlan(plan)) runner.say(line);
  const record = { intent: plan.intent, release: plan.release, ...(await target.origin?.(plan, last)) };
  const next = newRun(runner, records, { ...record, after: last });
  return runToEnd(cluster, target.deployment, { ...next, plan, record, before: seen });
}

/** Continues the unfinished run, whatever its intent, with the plan in its journal. */
export async function resumeRun(cluster: ManagedCluster, record: RunRecord): Promise<ExitCode> {
  cluster.runner.say(`resuming ${record.intent} to ${record.release}, begun ${record.since}`);
  return runToEnd(cluster, await cluster.resume(record), {
    ...runToResume(cluster.last),
    record,
    before: null,
  });
}

interface CurrentRollout extends RunToExecute {
  readonly record: Pick<RunRecord, 'from' | 'intent' | 'release'>;
  /** The nodes before a new run; null for a resumed one. */
  readonly before: Observation | null;
}

/** Executes and verifies a run. However it ends, it gets a report if this command added to its journal. */
async function runToEnd(
  { runner, records, context }: ManagedCluster,
  deployment: Deployment,
  rollout: CurrentRollout,
): Promise<ExitCode> {
  const { run, plan, record, before } = rollout;
  const progress = { isMade: false };
  const onEvent: typeof runner.onEvent = (event) => {
    progress.isMade ||= event.kind === 'recorded';
    runner.onEvent?.(event);
  };
  let after: Observation | null = null;
  let ended: CommandEnd = { kind: 'code', code: 0 };
  try {
    const end = await executeRun({ ...runner, onEvent }, deployment, rollout);
    if (!isDone(end)) {
      const code = reportRunEnd(runner, end, recoveryCommand(record, context));
      ended = { kind: 'code', code };
      return code;
    }
    const last = await currentRun(records);
    if (plan.intent === 'create' || plan.intent === 'heal') await deployment.finish(plan, last);
    else after = await verifyConverged(runner, deployment, { plan, last });
    return 0;
  } catch (error) {
    ended = { kind: 'failed', says: errorMessage(error) };
    throw error;
  } finally {
    if (runner.report === 'on' && progress.isMade) {
      const journal = journalOf(records, run);
      runner.say(await writeReport(deployment.report, { run, plan, journal, before, after, ended }));
    }
  }
}
