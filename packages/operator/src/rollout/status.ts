import type { Progress } from '@moult/rolling-upgrade/internal';
import type { NextStep } from '@moult/service/internal';
import { type CommandHints, reasonPlaceholder } from '../messages/command-hints.js';
import { explainRunEnd } from '../messages/describe-run-end.js';
import type { RoleNames } from '../messages/role-names.js';
import { hasNoLiveHolder, type ObservedRun, runUnderWay } from '../state/current-run.js';
import { describeOperation, nameRunAndTarget } from '../state/describe-operation.js';
import { chooseStep, formatStep } from '../state/next-step.js';
import type { Operation } from '../state/operation.js';
import { readUnfinished } from '../state/unfinished.js';
import type { OperationScope } from '../state/with-operation.js';
import { type Outcome, reportOutcome } from '../messages/outcome.js';
import { type FinalizationStatus, reportFinalization } from './finalization-state.js';
import { adviseLoginsDuringRun } from './login-status.js';
import { adviseAfterAbort, adviseRepair } from './idle-advice.js';
import type { Described, AdmittedCluster } from './managed-cluster.js';
import type { CommandContext } from './next-action.js';
import { omitRollback } from './recovery-command.js';
import { isOngoing, type Situation } from './situation.js';
import { adviseStoppedRun } from './stopped-run-advice.js';

/** The fields of `status --json` that every kind of cluster has. */
export interface RunStatus {
  readonly situation: Situation['kind'];
  readonly run: ObservedRun['pointer']['record'];
  readonly phase: Progress['phase'] | null;
  readonly runner: Progress['runner'];
  /** The operations that have begun and not finished. */
  readonly unfinished?: readonly UnfinishedStatus[];
  /** The state of the last upgrade's finalization; absent if the service needs none. */
  readonly finalization?: FinalizationStatus;
}

/** Prints the current run and the health of every member. Changes nothing. */
export async function printClusterStatus<Details extends Described>(
  cluster: Pick<
    AdmittedCluster,
    'context' | 'finalizer' | 'last' | 'records' | 'runner' | 'scope' | 'situation'
  > & { describe(): Promise<Details> },
): Promise<Details & RunStatus> {
  const { runner, last, situation, context, scope } = cluster;
  const { progress, pointer } = last;
  const unfinished = await readUnfinished(scope, { last });
  const outcomes: Outcome[] = [];
  const report = (outcome: Outcome): void => {
    outcomes.push(outcome);
    reportOutcome(runner, outcome);
  };
  // The commands of a stopped run follow the members, because they depend on them.
  const { next, also = [], ...lastRun } = describeLastRun(last, runner.hints, runner.roleNames);
  report(lastRun);
  const { next: resuming, ...state } = describeSituation(situation, context);
  if (situation.kind !== 'aborted-incomplete') report(state);
  const details = await cluster.describe();
  const { repair } = details;
  report(describeDifferences(situation, details));
  const stopped = isOngoing(situation) ? (next ?? resuming) : undefined;
  const corrected = stopped && adviseStoppedRun(runner.hints, readStop(last), repair);
  report(corrected ?? { lines: [], next: stopped, also });
  report(adviseRepair(situation, context, repair, progress));
  const isIdle =
    !isOngoing(situation) && repair?.out.length === 0 && outcomes.every((one) => one.next === undefined);
  const listed = await listUnfinished(unfinished, scope);
  report(adviseUnfinished(listed, isIdle));
  const finalization = await reportFinalization(cluster, repair);
  report(adviseLoginsDuringRun(situation, outcomes, details.rejectedLogins));
  report(adviseLast(runner.hints, situation, outcomes, details));
  return {
    situation: situation.kind,
    run: pointer.record,
    phase: progress.plan === null ? null : progress.phase,
    runner: progress.runner,
    unfinished: listed,
    ...(finalization === undefined ? {} : { finalization }),
    ...details,
  };
}

/** The nodes are expected to differ during a run. */
function describeDifferences(situation: Situation, { differences }: Described): Outcome {
  return { lines: isOngoing(situation) ? [] : (differences?.problems ?? []) };
}

function readStop({ progress, pointer: { record } }: ObservedRun): Progress {
  const { phase } = progress;
  return phase.kind === 'halted' && record !== null
    ? { ...progress, phase: omitRollback(phase, record) }
    : progress;
}

/**
 * Ensures a next command while the nodes differ, a spare instance runs or a member is down. If the operator has to wait or decide, that
 * command only reads.
 */
function adviseLast(
  hints: CommandHints,
  situation: Situation,
  earlier: readonly Outcome[],
  { repair, differences }: Described,
): Outcome {
  if (earlier.some(({ next }) => next !== undefined)) return { lines: [] };
  const isWaiting = (repair?.out.length ?? 0) > 0 || (isOngoing(situation) && differences !== undefined);
  return { lines: [], next: isWaiting ? hints.other('status') : differences?.next };
}

/** An entry of `unfinished` in `status --json`. */
interface UnfinishedStatus {
  readonly kind: Operation['kind'];
  readonly message: string;
  /** The command that continues it, or that must precede that. */
  readonly next: NextStep;
  /** Set for a change of cluster settings that has halted, or whose process has exited. For a run, `situation` says so. */
  readonly isStopped?: true;
}

function listUnfinished(
  all: readonly Operation[],
  scope: OperationScope,
): Promise<readonly UnfinishedStatus[]> {
  const describe = async (operation: Operation): Promise<UnfinishedStatus> => ({
    kind: operation.kind,
    message: describeOperation(operation),
    next: formatStep(chooseStep(operation, scope.request, all), scope.hints),
    ...((await isStoppedSettingsChange(operation, scope)) && { isStopped: true }),
  });
  return Promise.all(all.map(describe));
}

async function isStoppedSettingsChange(operation: Operation, { records }: OperationScope): Promise<boolean> {
  if (operation.kind !== 'settings' || operation.change.phase === 'paused') return false;
  return operation.change.phase === 'halted' || hasNoLiveHolder(records);
}

/** Lists the unfinished operations. The first one becomes the next command if no run or member needs one. A finalization has its own advice, and a cleanup can wait for the next apply. */
function adviseUnfinished(all: readonly UnfinishedStatus[], isIdle: boolean): Outcome {
  const hasOwnAdvice = all.some(({ kind }) => kind === 'finalization');
  const lines = all.map(({ kind, message }) => `unfinished (${kind}): ${message}`);
  const urgent = all.find(({ kind }) => kind !== 'resize-cleanup');
  return { lines, next: isIdle && !hasOwnAdvice ? urgent?.next : undefined };
}

/** Describes the states that the journal does not show, such as a cluster that does not exist yet. Pure. */
export function describeSituation(
  situation: Situation,
  context: Pick<CommandContext, 'environment' | 'finishRollback' | 'release' | 'hints'>,
): Outcome {
  const { environment, hints } = context;
  switch (situation.kind) {
    case 'nothing-yet':
      return { lines: [`there is no cluster in ${environment}`] };
    case 'stack-unfinished':
      return { lines: [`Terraform was interrupted in ${environment}, and no instance is running`] };
    case 'stack-lost':
      return {
        lines: [`Terraform's state lacks the stack of ${environment}${whereRunning(situation.instances)}`],
      };
    case 'no-machines':
      return { lines: [`the stack of ${environment} exists, but no instance is running`] };
    case 'created':
      return { lines: appliedLines(situation) };
    case 'aborted-incomplete':
      return adviseAfterAbort(situation, context, []);
    case 'under-way':
    case 'aborting':
      return describeRunner(situation, hints);
    case 'paused':
    case 'halted':
      return { lines: [] };
  }
}

function whereRunning(instances: readonly string[]): string {
  return instances.length === 0 ? '' : `, where ${instances.join(', ')} run`;
}

function appliedLines({
  releases,
  applied,
}: Extract<Situation, { readonly kind: 'created' }>): readonly string[] {
  if (releases.every((release) => release === applied)) return [];
  return [`Terraform was applied for ${applied}; the instances run ${releases.join(' and ')}`];
}

function describeRunner(
  { kind, runnerGone }: { readonly kind: 'aborting' | 'under-way'; readonly runnerGone?: boolean },
  hints: CommandHints,
): Outcome {
  if (runnerGone !== true) return { lines: [] };
  return {
    lines: ['the process of this run has exited: the run makes no progress until a command continues it'],
    next: hints.other(kind === 'under-way' ? 'resume' : 'abort', reasonPlaceholder),
  };
}

/** The progress of the last run, and the next command if it is stopped. Pure. */
export function describeLastRun(seen: ObservedRun, hints: CommandHints, roles?: RoleNames): Outcome {
  const { progress, pointer } = seen;
  const { record } = pointer;
  // A run with an empty journal never began, so it counts as no run.
  if (record === null || progress.plan === null) return { lines: ['no run is on record here'] };
  const what = `${nameRunAndTarget(record)}, begun ${record.since} by ${record.by}`;
  if (runUnderWay(seen) === null) {
    const end = progress.phase.kind === 'finished' ? progress.phase.outcome : 'over';
    return { lines: [`last run: ${what}: ${end}`] };
  }
  const { phase, runner } = progress;
  if (phase.kind === 'halted' || phase.kind === 'paused') {
    const stop = explainRunEnd(omitRollback(phase, record), hints, hints.other('status'), {
      entries: seen.entries,
      roles,
    });
    return { ...stop, lines: [what, ...stop.lines] };
  }
  const nodes = progress.plan.moves.map(
    ({ node }) => `  ${node}: ${describeNodeProgress(progress.subjects[node])}`,
  );
  return {
    lines: [`${what}; ${phase.kind}${runner === null ? '' : `, last runner ${runner.by}`}`, ...nodes],
  };
}

function describeNodeProgress(subject: Progress['subjects'][string] | undefined): string {
  if (subject === undefined) return 'not begun';
  const [step] = Object.entries(subject.steps).find(([, state]) => state.kind !== 'passed') ?? [];
  if (step === 'prove') return 'started; its health is being checked';
  const stage = { before: 'being prepared', out: 'out of service', proven: 'done' }[subject.stage];
  return step === undefined ? stage : `${stage} (step ${step})`;
}
