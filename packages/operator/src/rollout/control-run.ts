import { ask, type Ask, type Journal } from '@moult/rolling-upgrade';
import { CommandFailed, type ExitCode } from '@moult/service';
import { runnerClock } from '../program/runner-clock.js';
import { journalOf } from './current-run.js';
import type { ManagedCluster, Runner } from './managed-cluster.js';
import { decideAction } from './next-action.js';
import { resumeRun } from './run-rollout.js';

/** A request to pause, resume or abort a run, with the reason for the journal. */
export type ControlRequest = Pick<Ask, 'kind' | 'because'>;

/**
 * Records a request to pause, resume or abort in the journal. A live runner reads it before its next step; without one, this command
 * resumes or aborts the run itself.
 */
export async function controlRun(cluster: ManagedCluster, request: ControlRequest): Promise<ExitCode> {
  const { runner, records } = cluster;
  const { kind, record } = decideAction(request.kind, cluster);
  if (kind !== 'resume') {
    if (request.kind === 'abort') await cluster.checkAbort?.();
    await recordControl(runner, journalOf(records, record.run), request);
    runner.say(`${request.kind} is recorded: ${request.because}`);
  }
  if (kind !== 'record') return resumeRun(cluster, record);
  runner.say('the runner stops at its next safe point');
  return 0;
}

/**
 * Writes a request into a run's journal.
 * @throws {CommandFailed} (1) if the run no longer accepts it.
 */
export async function recordControl(
  { holder, hints }: Pick<Runner, 'hints' | 'holder'>,
  journal: Journal,
  request: ControlRequest,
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
