import { ask, type Ask, type Journal } from '@moult/rolling-upgrade';
import type { ClusterSession } from '../provisioned/session/cluster-session.js';
import { CommandFailed, type ExitCode } from '@moult/service';
import { currentRun, journalOf } from './current-run.js';
import { decideAction } from '../provisioned/rollout/observe-situation.js';
import { runnerClock } from '../program/runner-clock.js';
import { resumeRun } from './resume-run.js';

/**
 * Records a wish in the journal. A runner at work reads it before its next step; when nobody is at work, `resume` and
 * `abort` are carried out here.
 */
export async function controlRun(
  session: ClusterSession,
  what: Pick<Ask, 'kind' | 'because'>,
): Promise<ExitCode> {
  const { action, seen } = await decideAction(session, what.kind);
  if (action.kind === 'resume') return resumeRun(session, { run: action.run, seen });
  await recordControl(session, journalOf(session, action.run.record.run), what);
  session.say(`${what.kind} is recorded: ${what.because}`);
  if (action.kind === 'record') {
    session.say('the runner stops at its next safe point');
    return 0;
  }
  return resumeRun(session, { run: action.run, seen: await currentRun(session) });
}

/** Writes a wish into the journal of a run. Throws {@link CommandFailed} (1) when the run does not take it any more. */
export async function recordControl(
  { holder, typed }: Pick<ClusterSession, 'holder' | 'typed'>,
  journal: Journal,
  what: Pick<Ask, 'kind' | 'because'>,
): Promise<void> {
  const asked = await ask({ journal, clock: runnerClock() }, { ...what, by: holder });
  if (asked.kind === 'recorded') return;
  throw CommandFailed.of(
    'request-rejected',
    1,
    `${what.kind} is not possible: ${asked.because}.`,
    typed.other('status'),
  );
}
