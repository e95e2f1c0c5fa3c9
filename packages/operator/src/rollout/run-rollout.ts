import type { RunPurpose, RunRecord } from '@moult/aws/internal';
import { describeIntent, type TestWrites } from '@moult/report/internal';
import { errorMessage, type Observation, type Plan, type RunEnd } from '@moult/rolling-upgrade/internal';
import { CommandStopped, type Outcome, stopCodes } from '../messages/outcome.js';
import { isDone, createRunStop } from '../messages/describe-run-end.js';
import { runPlanLines, shortPlanLines } from '../messages/plan-lines.js';
import type { CommandEnd } from './report/run-report.js';
import { writeReport } from './report/write-report.js';
import { isRollbackDue, rollBackAutomatically } from './automatic-rollback.js';
import { sayWindowWait } from './checks/runner-checks.js';
import { type Confirm, confirmWriteLoss } from './confirm-write-loss.js';
import {
  cacheEntry,
  observeCurrentRun,
  readEntries,
  newRun,
  type ObservedRun,
  runToResume,
} from '../state/current-run.js';
import { readSecretsNote } from '../state/secrets-note.js';
import { findPurpose } from '../state/unfinished.js';
import { guardLease } from '../state/with-operation.js';
import { executeRun, type RunToExecute } from './execute-run.js';
import { sayPending } from './finalization-state.js';
import type { Deployment, PlannedRollout, Target, AdmittedCluster } from './managed-cluster.js';
import { readPlanNames } from './plan-names.js';
import { omitRollback } from './recovery-command.js';
import { explainAbort } from './report-abort.js';
import { adaptHalts, explainHalt } from './report-halt.js';
import { verifyConverged, verifyRestarted } from './verify-converged.js';
import { sayDetails } from '../messages/say-details.js';
import { nameRunAndTarget } from '../state/describe-operation.js';
import type { OperationCommand } from '../state/operation.js';
import { WriteVerification } from './verify-writes/write-verification.js';

/** A plan to begin. */
interface NewRollout {
  readonly target: Target;
  readonly planned: Extract<PlannedRollout, { readonly kind: 'planned' }>;
  /** The last run when the plan was made. If another run has begun since, the new one is refused. */
  readonly last: ObservedRun;
  /** The confirmation prompt for a plan that discards writes. If omitted, such a plan is refused. */
  readonly confirm?: Confirm | undefined;
  /** Set if the command has just printed the plan. */
  readonly isShown?: true;
  /** Called under the lease, before the run begins. If it rejects, so does the command. */
  readonly recheck?: (() => Promise<void>) | undefined;
}

/** The commands whose runs do not show their purpose by their intent. */
const purposeByCommand: Partial<Record<OperationCommand, RunPurpose>> = {
  rotate: 'rotation',
  restart: 'restart',
};

/** Begins a run and takes it to its end. */
export async function startRun(
  cluster: AdmittedCluster,
  { target, planned, last, confirm, isShown, recheck }: NewRollout,
): Promise<void> {
  const { runner, records } = cluster;
  const { plan, seen } = planned;
  await confirmWriteLoss(plan, confirm);
  if (isShown !== true) {
    const names = await readPlanNames(target.deployment, plan, seen);
    sayDetails(runner, runPlanLines(plan, seen, names), shortPlanLines(plan, seen, names));
    if (plan.checks !== undefined) sayWindowWait(runner, plan.settings.canaryBakeMs);
  }
  const begun = { intent: plan.intent, release: plan.release, ...(await target.origin?.(plan, last)) };
  const purpose =
    purposeByCommand[cluster.scope.request.command] ??
    (await findPurpose(begun, () => readSecretsNote(records)));
  const record = { ...begun, purpose };
  const next = newRun(runner, records, { ...record, after: last });
  return runToEnd(cluster, target.deployment, {
    ...next,
    plan,
    record,
    before: seen,
    plannedAfter: last,
    recheck,
  });
}

/** Continues the unfinished run, whatever its intent, with the plan in its journal. */
export async function resumeRun(
  cluster: AdmittedCluster,
  record: RunRecord,
  opened?: Deployment,
  isAborting: boolean = cluster.situation.kind === 'aborting',
): Promise<void> {
  if (!isAborting) cluster.runner.say(`resuming ${nameRunAndTarget(record)}, begun ${record.since}`);
  return runToEnd(cluster, opened ?? (await cluster.resume(record)), {
    ...runToResume(cluster.last),
    record,
    before: null,
  });
}

/** Carries out the recorded abort of the unfinished run, for a rollback that follows. Resolves once the run is over. */
export function finishAbort(
  cluster: AdmittedCluster,
  deployment: Deployment,
  record: RunRecord,
): Promise<void> {
  return runToEnd(cluster, deployment, {
    ...runToResume(cluster.last),
    record,
    before: null,
    precedesRollback: true,
  });
}

interface CurrentRollout extends RunToExecute, Pick<NewRollout, 'recheck'> {
  readonly record: Pick<RunRecord, 'from' | 'intent' | 'keepsImage' | 'purpose' | 'release'>;
  /** For a new run: the last run when its plan was made. */
  readonly plannedAfter?: ObservedRun;
  /** The nodes before a new run; null for a resumed one. */
  readonly before: Observation | null;
}

/** The facts for a run's report that its journal lacks. */
interface Findings {
  /** The nodes after the run. By default they are observed again. */
  readonly after?: Observation | null;
  /** The advice for a halt. */
  readonly advice?: Outcome | null;
}

/**
 * Executes a run, then verifies it or describes why it stopped. A report is written however it ends, provided that this command added to its
 * journal.
 */
async function runToEnd(
  cluster: AdmittedCluster,
  deployment: Deployment,
  rollout: CurrentRollout,
): Promise<void> {
  const { runner, records } = cluster;
  const { run, plan } = rollout;
  const testWrites: TestWrites[] = [];
  const { onResult } = runner.frontend;
  const progress = { isMade: false };
  const isResumed = rollout.before === null;
  const verification = new WriteVerification(deployment.verifiable, { plan, isResumed, say: runner.say });
  const onEvent: typeof runner.onEvent = (event) => {
    if (event.kind === 'recorded') {
      progress.isMade = true;
      cacheEntry(records, run, event.entry);
    }
    verification.follow(event);
    runner.onEvent?.(event);
  };
  const report = async (ended: CommandEnd, { after = null, advice = null }: Findings = {}): Promise<void> => {
    if (runner.report === 'off' || !progress.isMade) return;
    const journal = {
      read: async (from: number) =>
        adaptHalts(await readEntries(records, run), rollout.record, advice).slice(from),
    };
    const reported = { ...rollout, journal, after, ended, testWrites, verification };
    runner.say(await writeReport(deployment.report, reported, onResult));
    await verification.announce();
  };
  try {
    const end = await executeRun(
      { ...runner, onEvent },
      guardDeployment(cluster, deployment, rollout, verification),
      rollout,
      (writes) => void testWrites.push(writes),
    );
    await verification.finish(end);
    onResult({ runs: [{ id: run, intent: plan.intent, release: plan.release, end }] });
    if (isRollbackDue(cluster, end)) {
      await report({ kind: 'code', code: 3 });
      progress.isMade = false;
      const rolledBack = await rollBackAutomatically(cluster, end.because);
      if (rolledBack !== null) throw rolledBack;
    }
    const { stop, ...findings } = await conclude(cluster, deployment, { ...rollout, end });
    await report({ kind: 'code', code: stop === undefined ? 0 : stopCodes[stop.kind] }, findings);
    if (stop !== undefined) throw stop;
  } catch (error) {
    await verification.finish();
    // A stop has been reported already.
    if (!(error instanceof CommandStopped)) await report({ kind: 'failed', says: errorMessage(error) });
    throw error;
  }
  verification.requirePass();
}

/** Lets a run begin or continue only if its command is still admitted under the engine's lease. */
function guardDeployment(
  { scope }: AdmittedCluster,
  deployment: Deployment,
  { plannedAfter, recheck }: CurrentRollout,
  verification: WriteVerification,
): Deployment {
  const onLease = async (): Promise<void> => {
    await recheck?.();
    await verification.begin();
  };
  return {
    ...deployment,
    execute: (run, plan, work) =>
      deployment.execute(run, plan, ({ ports, ...connections }) => {
        const request = { ...scope.request, serviceVersion: plan.serviceVersion };
        return work({
          ...connections,
          ports: { ...ports, lease: guardLease({ ...scope, request }, ports.lease, plannedAfter, onLease) },
        });
      }),
  };
}

/** Verifies a completed run, or describes why it stopped. */
async function conclude(
  cluster: AdmittedCluster,
  deployment: Deployment,
  { end, run, plan, record, precedesRollback }: CurrentRollout & { readonly end: RunEnd },
): Promise<Findings & { readonly stop?: CommandStopped }> {
  const { runner } = cluster;
  if (precedesRollback === true && end.kind === 'finished') {
    const out = end.left.length === 0 ? '' : `; still out: ${end.left.join(', ')}`;
    runner.say(`the ${describeIntent(record.intent)} is aborted${out}`);
    return {};
  }
  if (end.kind === 'finished' && !isDone(end))
    return explainAbort(cluster, deployment, { end, plan, record });
  if (end.kind === 'halted')
    return explainHalt(cluster, deployment, { run, plan, end: omitRollback(end, record) });
  if (!isDone(end)) return { stop: createRunStop(runner, end, runner.hints.other('status')) };
  return verifyRun(cluster, deployment, plan);
}

/** Ends a completed run, and verifies its result. */
async function verifyRun(cluster: AdmittedCluster, deployment: Deployment, plan: Plan): Promise<Findings> {
  const { runner, records } = cluster;
  const last = await observeCurrentRun(records);
  const isRestart = plan.strategy === 'restart';
  if (!isRestart && (plan.intent === 'create' || plan.intent === 'heal')) {
    await deployment.finish(plan, last);
    return {};
  }
  const after = isRestart
    ? await verifyRestarted(cluster, deployment, { plan, last })
    : await verifyConverged(runner, deployment, { plan, last });
  const finalizer = await cluster.finalizer();
  if (finalizer !== null) sayPending(runner, finalizer.finalization, after.service);
  return { after };
}
