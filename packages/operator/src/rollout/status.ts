import type { Progress } from '@moult/rolling-upgrade';
import type { ClusterSession } from '../provisioned/session/cluster-session.js';
import type { ExitCode } from '@moult/service';
import { describeRunEnd } from '../render/describe-run-end.js';
import { type CommandHints, reasonPlaceholder } from '../render/command-hints.js';
import { recordsOf, type RunRecords, type RunSeen, runUnderWay } from './current-run.js';
import { hasLiveRunner } from './live-runner.js';
import { observeSituation } from '../provisioned/rollout/observe-situation.js';
import { recoveryCommand } from './recovery-command.js';
import { type OngoingRun, isOngoing, type Situation } from './situation.js';
import { sayCredentialsEnd } from '../provisioned/commands/credentials-end.js';
import { type ClusterSummary, sayCluster } from '../provisioned/commands/summary.js';

/** What `status --json` prints. */
export interface Status {
  readonly situation: Situation['kind'];
  readonly run: RunSeen['pointer']['record'];
  readonly phase: Progress['phase'] | null;
  readonly runner: Progress['runner'];
  readonly cluster: ClusterSummary | null;
}

/** Says which run the cluster is in, where it stands, and how every member is. Changes nothing. */
export async function status(session: ClusterSession, answer: (status: Status) => void): Promise<ExitCode> {
  const { seen, situation } = await observeSituation(session);
  const { progress, pointer } = seen;
  for (const line of runLines(seen, session.typed)) session.say(line);
  for (const line of await goneRunnerLines(recordsOf(session), seen, session.typed)) session.say(line);
  // Of a run that is to go on everything is said by now.
  const rest = isOngoing(situation) ? [] : situationLines(situation, session);
  for (const line of rest) session.say(line);
  const cluster = 'description' in situation ? await sayCluster(session, situation.description) : null;
  if (cluster === null) await sayCredentialsEnd(session);
  answer({
    situation: situation.kind,
    run: pointer.record,
    phase: progress.plan === null ? null : progress.phase,
    runner: progress.runner,
    cluster,
  });
  return 0;
}

/** Who asks, and of which environment. */
export interface StatusContext {
  readonly typed: CommandHints;
  readonly release: { readonly name: string };
  readonly config: { readonly environment: string };
}

/** What the records do not say, or say otherwise than it is. Pure. */
export function situationLines(
  situation: Exclude<Situation, OngoingRun>,
  { typed, release, config: { environment } }: StatusContext,
): readonly string[] {
  switch (situation.kind) {
    case 'nothing-yet':
      return [`there is no cluster in ${environment}`];
    case 'stack-unfinished':
      return [`Terraform was interrupted in ${environment}, and no instance is running`];
    case 'stack-lost':
      return [`Terraform's state does not know the stack of ${environment}${machines(situation.instances)}`];
    case 'no-machines':
      return [`the stack of ${environment} exists, but no instance is running`];
    case 'created':
      return appliedLines(situation);
    case 'aborted-incomplete':
      return [
        `still out: ${situation.left.join(', ')}`,
        `next: ${recoveryCommand(situation.record, { release: release.name, typed })}`,
      ];
  }
}

function machines(instances: readonly string[]): string {
  return instances.length === 0 ? '' : `, where ${instances.join(', ')} run`;
}

function appliedLines({
  releases,
  description,
}: Extract<Situation, { readonly kind: 'created' }>): readonly string[] {
  if (releases.length === 1 && releases[0] === description.release) return [];
  return [`Terraform was applied for ${description.release}; the machines are of ${releases.join(' and ')}`];
}

/** Where the run stands, and the next command when it stands still. Pure. */
export function runLines(seen: RunSeen, typed: CommandHints): readonly string[] {
  const { progress, pointer } = seen;
  const { record } = pointer;
  // A pointer whose journal is empty names a run that never began.
  if (record === null || progress.plan === null) return ['no run is on record here'];
  const what = `${record.intent} to ${record.release}, begun ${record.since} by ${record.by}`;
  if (runUnderWay(seen) === null) {
    const end = progress.phase.kind === 'finished' ? progress.phase.outcome : 'over';
    return [`last run: ${what}: ${end}`];
  }
  const { phase, runner } = progress;
  if (phase.kind === 'halted' || phase.kind === 'paused') return [what, ...standing(phase, typed)];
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

/** If the journal says that the run is in progress but its runner is gone: that fact, and the command that continues the run. */
export async function goneRunnerLines(
  records: RunRecords,
  seen: RunSeen,
  typed: CommandHints,
): Promise<readonly string[]> {
  const { kind } = seen.progress.phase;
  const isInProgress = runUnderWay(seen) !== null && (kind === 'running' || kind === 'aborting');
  if (!isInProgress || (await hasLiveRunner(records))) return [];
  return [
    'the runner is gone: the run makes no progress until a command continues it',
    `next: ${typed.other(kind === 'running' ? 'resume' : 'abort', reasonPlaceholder)}`,
  ];
}

/** A run that stands still, as its own end said it. */
function standing(
  phase: Extract<Progress['phase'], { readonly kind: 'halted' | 'paused' }>,
  typed: CommandHints,
): readonly string[] {
  // Only an abort leaves nodes out for a command to bring back; this is none.
  return describeRunEnd(phase, typed, typed.other('status')).lines;
}
