import { isLockedOut } from '../stack/choose-spec.js';
import type { ClusterSession } from '../session/cluster-session.js';
import type { ExitCode } from '../program/command-failed.js';
import { askOnce, type Confirm } from '../rollout/confirm-write-loss.js';
import { resumeRollout } from '../rollout/run-rollout.js';
import { currentRun, journalOf } from '../rollout/current-run.js';
import { decideAction } from '../rollout/observe-situation.js';
import { refuseWeakerAccess } from '../rollout/refuse-weaker-access.js';
import { applyStack } from './apply-stack.js';
import { recordControl } from './control-run.js';
import { sessionOfPrevious, resumeRun } from './resume-run.js';
import { reportRunEnd } from '../render/describe-run-end.js';
import { rollOut } from './roll-out.js';

/**
 * Goes back to the release before: a run that stands still is aborted first, Terraform's side is the previous release
 * applied the same way, and the roll is a new plan to its image, refused where the data cannot go back. `ask` is asked where it goes back
 * and writes are lost; unless given, that is refused.
 */
export async function rollback(
  session: ClusterSession,
  ask: Confirm = () => Promise.resolve(false),
): Promise<ExitCode> {
  const confirm = askOnce(ask);
  await session.login();
  const { action, seen } = await decideAction(session, 'rollback');
  if (action.kind === 'resume') return resumeRun(session, { run: action.run, seen });
  const { previous } = session.release;
  if (previous === undefined) throw new Error('the first release has no previous release');
  const back = sessionOfPrevious(session, previous);
  // Before a run that stands still is aborted for it.
  await refuseWeakerAccess(back);
  if (action.kind === 'roll')
    return rollOut(back, { intent: 'rollback', has: action.description, seen, confirm });
  const { record, description } = action.run;
  if (action.wish === 'to-record')
    await recordControl(session, journalOf(session, record.run), { kind: 'abort', because: 'rollback' });
  if (await isLockedOut(session, description)) await applyStack(session);
  const end = await resumeRollout(session, description, await currentRun(session));
  if (end.kind !== 'finished') return reportRunEnd(session, end, session.typed.other('rollback'));
  const out = end.left.length === 0 ? '' : `; still out: ${end.left.join(', ')}`;
  session.say(`the ${record.intent} is aborted${out}`);
  return rollOut(back, { intent: 'rollback', has: description, seen: await currentRun(session), confirm });
}
