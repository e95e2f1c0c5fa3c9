import type { RunRecord } from '@moult/aws/internal';
import { ask } from '@moult/rolling-upgrade';
import {
  type Ask,
  type DeadlineRequest,
  type Deadlines,
  findCatchUpRisk,
  findInvalidDeadline,
  findInvalidMemberMs,
  type Journal,
  type MemberTimeoutRequest,
  spanText,
} from '@moult/rolling-upgrade/internal';
import { CommandFailed } from '@moult/service';
import { runnerClock } from '../account/runner-clock.js';
import { journalOf, runToResume } from '../state/current-run.js';
import { describeDeadlines } from '../messages/plan-lines.js';
import type { Deployment, ManagedCluster, Runner, AdmittedCluster } from './managed-cluster.js';
import { decideAction } from './admit-action.js';
import { resumeRun } from './run-rollout.js';
import { describeAcceptedLoss } from './state-at-risk.js';

/** A request to pause, resume or abort a run, with the reason for the journal. */
export interface ControlRequest extends Pick<Ask, 'kind' | 'because'> {
  /** With `resume`: higher deadlines for the rest of the run. `member` raises the setting `memberMs`. */
  readonly deadlinesMs?: Readonly<Partial<Record<keyof Deadlines | 'member', number>>> | undefined;
}

/**
 * Records a request to pause, resume or abort in the journal. A live runner reads it before its next step; without one, this command
 * resumes or aborts the run itself.
 */
export async function controlRun(cluster: ManagedCluster, request: ControlRequest): Promise<void> {
  const { runner, records } = cluster;
  const { kind, record, cluster: admitted } = await decideAction(request.kind, cluster);
  const { member: memberMs, ...deadlinesMs } = request.deadlinesMs ?? {};
  const { because } = request;
  if (memberMs !== undefined) refuseInvalidMemberMs(cluster, memberMs);
  const deployment = await raiseDeadlines(admitted, record, { ...request, deadlinesMs });
  if (memberMs !== undefined) {
    await recordControl(runner, journalOf(records, record.run), {
      kind: 'raise-member-timeout',
      memberMs,
      because,
    });
    runner.say(`the new memberMs is recorded: ${spanText(memberMs)}`);
  }
  if (kind !== 'resume') {
    if (request.kind === 'abort') await admitted.checkAbort?.();
    const names = (runner.acceptedLosses ?? []).map((name) => ({ name }));
    const reasons = [because, ...describeAcceptedLoss(names, runner.acceptedLosses)];
    await recordControl(runner, journalOf(records, record.run), { ...request, because: reasons.join(' ') });
    runner.say(`${request.kind} is recorded: ${because}`);
  }
  const isAborting = request.kind === 'abort' || cluster.situation.kind === 'aborting';
  if (kind !== 'record') return resumeRun(admitted, record, deployment, isAborting);
  runner.say('the runner stops at its next safe point');
}

function refuseInvalidMemberMs({ last }: ManagedCluster, memberMs: number): void {
  const invalid = findInvalidMemberMs({ plan: runToResume(last).plan, progress: last.progress }, memberMs);
  if (invalid !== null) throw CommandFailed.ofInput(invalid);
}

/**
 * Journals a request's deadlines, if it has any, and returns the deployment that it opened for the check. Safety rule: an upgrade gets no
 * deadlines that outlast the log from which a member catches up. As in a plan, that never blocks a repair or a rollback.
 */
async function raiseDeadlines(
  cluster: AdmittedCluster,
  record: RunRecord,
  { because, deadlinesMs = {} }: ControlRequest,
): Promise<Deployment | undefined> {
  if (Object.keys(deadlinesMs).length === 0) return undefined;
  const { runner, records, last } = cluster;
  const run = { plan: runToResume(last).plan, progress: last.progress };
  const invalid = findInvalidDeadline(run, deadlinesMs);
  if (invalid !== null) throw CommandFailed.ofInput(invalid);
  const deployment = await cluster.resume(record);
  const risk = findCatchUpRisk({ ...run, observation: await deployment.report.observe() }, deadlinesMs);
  if (risk !== null && ['upgrade', 'restart'].includes(run.plan.intent))
    throw CommandFailed.of('unsafe-setting', 4, risk);
  if (risk !== null) runner.say(`warning: ${risk}`);
  await recordControl(runner, journalOf(records, record.run), {
    kind: 'raise-deadlines',
    deadlinesMs,
    because,
  });
  runner.say(`the new deadlines are recorded: ${describeDeadlines(deadlinesMs)}`);
  return deployment;
}

/**
 * Writes a request into a run's journal.
 * @throws {CommandFailed} (1) if the run no longer accepts it.
 */
export async function recordControl(
  { holder, hints }: Pick<Runner, 'hints' | 'holder'>,
  journal: Journal,
  request: ControlRequest | Omit<DeadlineRequest, 'by'> | Omit<MemberTimeoutRequest, 'by'>,
): Promise<void> {
  const answer = await ask({ journal, clock: runnerClock() }, { ...request, by: holder });
  if (answer.kind === 'recorded') return;
  throw CommandFailed.of(
    'request-rejected',
    1,
    `${request.kind} is not possible: ${answer.because}.`,
    hints.other('status'),
  );
}
