import type { ClusterDescription } from '@moult/cluster-stack/internal';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import { isOngoing } from '../../rollout/situation.js';
import type { CommandSession } from '../session/cluster-session.js';
import { isLockedOut } from '../stack/choose-spec.js';
import { applyStack } from './apply-stack.js';
import { readProvisioned } from './provisioned-cluster.js';
import { sessionOfPrevious, sessionOfRun } from './rollback-session.js';

/** Updates the security group to allow SSH from this machine, if its address has changed. Call it before taking the lease. */
export async function openSsh(given: CommandSession): Promise<void> {
  await moveSsh(given);
}

/** A change of the CIDR block that has SSH access. */
interface SshMove {
  readonly from: string | undefined;
  readonly to: string | undefined;
}

/**
 * Runs `work` with a function like {@link openSsh}, and afterwards returns SSH to the address that had it. An explicit `operatorCidr` stays,
 * because it is a setting and not this machine's address.
 */
export async function withBorrowedSsh<Value>(
  session: CommandSession,
  work: (open: () => Promise<void>) => Promise<Value>,
): Promise<Value> {
  const moves: (SshMove | null)[] = [];
  try {
    return await work(async () => void moves.push(await moveSsh(session)));
  } finally {
    const last = moves.findLast((move) => move !== null);
    if (last !== undefined && session.config.operatorCidr === undefined)
      await returnSsh(session, last).catch((error: unknown) => {
        session.say(`warning: SSH was not returned to ${last.from ?? ''}: ${errorMessage(error)}`);
      });
  }
}

async function moveSsh(given: CommandSession): Promise<SshMove | null> {
  const applied = await findApplied(given);
  if (applied === null || !(await isLockedOut(applied.session, applied.stack))) return null;
  const { description } = await applyStack(applied.session);
  return { from: applied.stack.choices?.operatorCidr, to: description.choices?.operatorCidr };
}

async function returnSsh(given: CommandSession, { from, to }: SshMove): Promise<void> {
  const applied = await findApplied(given);
  // If another command has moved the rule since, that command keeps it.
  if (applied !== null && applied.stack.choices?.operatorCidr === to)
    await applyStack(applied.session, { operatorBlock: from });
}

/** The stack, and a session that applies it without changing the release. Null if Terraform must not be applied now. */
async function findApplied(
  given: CommandSession,
): Promise<{ readonly session: CommandSession; readonly stack: ClusterDescription } | null> {
  const { situation, stack } = await readProvisioned(given);
  // A run that is executing would lose its own access. A stopped one opens SSH again when it resumes.
  if (situation.kind === 'under-way' || situation.kind === 'aborting') return null;
  const own = isOngoing(situation) ? sessionOfRun(given, situation.record) : given;
  // Terraform is applied only with the release that it last applied, because any other would change the launch template.
  const release = [own.release, ...(own.recorded ?? [])].find(({ name }) => name === stack?.release);
  if (stack === null || release === undefined) return null;
  const session = release === own.release ? own : sessionOfPrevious(own, release);
  return { session, stack };
}
