import { describeIntent } from '@moult/report';
import type { Progress } from '@moult/rolling-upgrade';
import type { ExitCode } from '@moult/service';
import { type CommandHints, reasonPlaceholder } from '../render/command-hints.js';
import { describeRunEnd } from '../render/describe-run-end.js';
import type { RoleNames } from '../render/role-names.js';
import { type RunSeen, runUnderWay } from '../operations/current-run.js';
import { type FinalizationStatus, reportFinalization } from './finalization-state.js';
import type { Described, ManagedCluster, RepairAdvice } from './managed-cluster.js';
import type { CommandContext } from './next-action.js';
import { findUndecidedNodes, recoveryCommand } from './recovery-command.js';
import { isOngoing, type Situation } from './situation.js';

/** The fields of `status --json` that every kind of cluster has. */
export interface RunStatus {
  readonly situation: Situation['kind'];
  readonly run: RunSeen['pointer']['record'];
  readonly phase: Progress['phase'] | null;
  readonly runner: Progress['runner'];
  /** The state of the last upgrade's finalization; absent if the service needs none. */
  readonly finalization?: FinalizationStatus;
}

/** Prints the current run and the health of every member. Changes nothing. */
export async function clusterStatus<Details extends Described>(
  cluster: Omit<ManagedCluster, 'describe'> & { describe(): Promise<Details> },
  answer: (status: Details & RunStatus) => void,
): Promise<ExitCode> {
  const { runner, last, situation, context } = cluster;
  const { progress, pointer } = last;
  const early = situation.kind === 'aborted-incomplete' ? [] : situationLines(situation, context);
  for (const line of [...runLines(last, runner.hints, runner.roleNames), ...early]) runner.say(line);
  const details = await cluster.describe();
  const undecided = findUndecidedNodes(progress, details.repair);
  for (const line of repairLines(situation, context, details.repair, undecided)) runner.say(line);
  const finalization = await reportFinalization(cluster, details.repair);
  answer({
    situation: situation.kind,
    run: pointer.record,
    phase: progress.plan === null ? null : progress.phase,
    runner: progress.runner,
    ...(finalization === undefined ? {} : { finalization }),
    ...details,
  });
  return 0;
}

/**
 * Returns the last lines of `status`: the nodes' problems and the next command. Empty during an unfinished run, whose own status has the
 * next command. `undecided` are the unreachable nodes that a rollout must not replace without a decision. Pure.
 */
export function repairLines(
  situation: Situation,
  context: Parameters<typeof situationLines>[1],
  repair: RepairAdvice | undefined,
  undecided: readonly string[],
): readonly string[] {
  if (isOngoing(situation)) return [];
  const problems = repair?.problems ?? [];
  if (situation.kind === 'aborted-incomplete' && repair?.comesFirst !== true) {
    const left = situation.left.filter((node) => repair?.out.includes(node) ?? true);
    if (left.length > 0) return [...problems, ...abortLines({ ...situation, left }, context, undecided)];
  }
  if (situation.kind === 'no-machines')
    return [...problems, `next: ${context.typed.by(context.release, 'create')}`];
  return repair?.next === undefined ? problems : [...problems, `next: ${repair.next}`];
}

function abortLines(
  { left, record }: Extract<Situation, { readonly kind: 'aborted-incomplete' }>,
  context: Parameters<typeof situationLines>[1],
  undecided: readonly string[],
): readonly string[] {
  const command = recoveryCommand(record, context);
  const decision = `Decide whether to replace ${undecided.join(', ')}, which may still serve clients. Only then run: ${command}`;
  return [`still out: ${left.join(', ')}`, undecided.length === 0 ? `next: ${command}` : decision];
}

/** The status lines for states that the journal does not show, such as a cluster that does not exist yet. Pure. */
export function situationLines(
  situation: Situation,
  context: Pick<CommandContext, 'environment' | 'finishRollback' | 'release' | 'typed'>,
): readonly string[] {
  const { environment, typed: hints } = context;
  switch (situation.kind) {
    case 'nothing-yet':
      return [`there is no cluster in ${environment}`];
    case 'stack-unfinished':
      return [`Terraform was interrupted in ${environment}, and no instance is running`];
    case 'stack-lost':
      return [`Terraform's state lacks the stack of ${environment}${whereRunning(situation.instances)}`];
    case 'no-machines':
      return [`the stack of ${environment} exists, but no instance is running`];
    case 'created':
      return appliedLines(situation);
    case 'aborted-incomplete':
      return abortLines(situation, context, []);
    case 'under-way':
    case 'aborting':
      return goneRunnerLines(situation, hints);
    case 'paused':
    case 'halted':
      return [];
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

function goneRunnerLines(
  { kind, runnerGone }: { readonly kind: 'aborting' | 'under-way'; readonly runnerGone?: boolean },
  hints: CommandHints,
): readonly string[] {
  if (runnerGone !== true) return [];
  return [
    'the process of this run has exited: the run makes no progress until a command continues it',
    `next: ${hints.other(kind === 'under-way' ? 'resume' : 'abort', reasonPlaceholder)}`,
  ];
}

/** The progress of the last run, and the next command if it is stopped. Pure. */
export function runLines(seen: RunSeen, hints: CommandHints, roles?: RoleNames): readonly string[] {
  const { progress, pointer } = seen;
  const { record } = pointer;
  // A run with an empty journal never began, so it counts as no run.
  if (record === null || progress.plan === null) return ['no run is on record here'];
  const what = `${describeIntent(record.intent)} to ${record.release}, begun ${record.since} by ${record.by}`;
  if (runUnderWay(seen) === null) {
    const end = progress.phase.kind === 'finished' ? progress.phase.outcome : 'over';
    return [`last run: ${what}: ${end}`];
  }
  const { phase, runner } = progress;
  if (phase.kind === 'halted' || phase.kind === 'paused')
    return [
      what,
      ...describeRunEnd(phase, hints, hints.other('status'), { entries: seen.entries, roles }).lines,
    ];
  const nodes = progress.plan.moves.map(({ node }) => {
    const subject = progress.subjects[node];
    const under = Object.entries(subject?.steps ?? {}).find(([, step]) => step.kind !== 'passed');
    const stage =
      subject === undefined
        ? 'waits'
        : under === undefined
          ? subject.stage
          : `${subject.stage}, in ${under[0]}`;
    return `  ${node}: ${stage}`;
  });
  return [`${what}; ${phase.kind}${runner === null ? '' : `, last runner ${runner.by}`}`, ...nodes];
}
