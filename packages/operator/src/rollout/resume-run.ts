import type { Config } from '../config/config.js';
import { isLockedOut } from '../provisioned/stack/choose-spec.js';
import type { ClusterSession } from '../provisioned/session/cluster-session.js';
import type { ExitCode } from '@moult/service';
import type { ClusterRelease } from '../provisioned/release/cluster-release.js';
import { resumeRollout } from './run-rollout.js';
import type { RunSeen } from './current-run.js';
import type { Run } from './situation.js';
import { recoveryCommand } from './recovery-command.js';
import { holdServiceAddresses } from '../provisioned/stack/hold-addresses.js';
import { applyStack } from '../provisioned/commands/apply-stack.js';
import { finishCreation } from '../provisioned/commands/finish-creation.js';
import { verifyConverged } from './verify-converged.js';
import { isDone, reportRunEnd } from '../render/describe-run-end.js';
import type { ClusterSummary } from '../provisioned/commands/summary.js';

/**
 * Goes on with the run in the journal, whatever its intent: by the release that it goes to, and to its own end. `made` is
 * told of a cluster that was created or mended.
 */
export async function resumeRun(
  typed: ClusterSession,
  { run, seen }: { readonly run: Run; readonly seen: RunSeen },
  made: (cluster: ClusterSummary) => void = () => undefined,
): Promise<ExitCode> {
  const { record, description } = run;
  const session = sessionOf(typed, record);
  session.say(`resuming ${record.intent} to ${record.release}, begun ${record.since}`);
  // From another address than before: SSH is opened to it, by the release that the stack is of already.
  const here = (await isLockedOut(session, description))
    ? (await applyStack(session)).description
    : description;
  // Somebody may have taken the address of a node without a machine since the run stood still.
  await holdServiceAddresses(session, here);
  const end = await resumeRollout(session, here, seen);
  if (!isDone(end)) return reportRunEnd(session, end, recoveryCommand(record, whoTyped(typed)));
  if (record.intent !== 'create' && record.intent !== 'heal') return verifyConverged(session);
  made(await finishCreation(session, here));
  return 0;
}

/** Whose command was typed, whatever release its run goes to. */
function whoTyped({ release, typed }: ClusterSession): Parameters<typeof recoveryCommand>[1] {
  return { release: release.name, typed };
}

/** A run goes to a release: the one whose command was typed, or, in a rollback, the one before it. */
function sessionOf(session: ClusterSession, { intent, release }: Run['record']): ClusterSession {
  const { previous } = session.release;
  if (previous?.name === release) return sessionOfPrevious(session, previous);
  return intent === 'rollback' ? sessionOfPrevious(session, session.release) : session;
}

/** The session for the release that a rollback goes to. It ignores `--image-id`, which names the image that is being left. */
export function sessionOfPrevious(session: ClusterSession, previous: ClusterRelease): ClusterSession {
  const config: { -readonly [Key in keyof Config]: Config[Key] } = { ...session.config };
  delete config.imageId;
  return { ...session, release: previous, config };
}
