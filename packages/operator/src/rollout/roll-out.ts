import type { ClusterDescription } from '@moult/cluster-stack';
import { chooseSpec } from '../provisioned/stack/choose-spec.js';
import type { ClusterSession } from '../provisioned/session/cluster-session.js';
import { checkAccount } from '../provisioned/preflight/check-account.js';
import type { ExitCode } from '@moult/service';
import { cautionLine } from '../render/plan-lines.js';
import { confirmWriteLoss, type Confirm } from './confirm-write-loss.js';
import { startRollout } from './run-rollout.js';
import { planRollout, type PlannedRollout, type RolloutRequest } from './plan-rollout.js';
import type { RunSeen } from './current-run.js';
import type { RunOrigin } from '../provisioned/rollout/run-origin.js';
import { refuseHiddenRoll } from '../provisioned/rollout/refuse-hidden-roll.js';
import { refuseWeakerAccess } from '../provisioned/rollout/refuse-weaker-access.js';
import { restoreSecrets } from '../provisioned/stack/ensure-secrets.js';
import { applyStackWithSecrets, planStack } from '../provisioned/commands/apply-stack.js';
import { restoreSharedSecret } from '../provisioned/commands/restore-shared-secret.js';
import { verifyConverged } from './verify-converged.js';
import { isDone, reportRunEnd } from '../render/describe-run-end.js';

/** What to roll, and who is asked before writes are lost. */
interface RolloutOrder {
  readonly intent: RolloutRequest['intent'];
  readonly has: ClusterDescription;
  /** The last run, which the new one follows: if another begins meanwhile, this one does not. */
  readonly seen: RunSeen;
  readonly confirm?: Confirm | undefined;
  /** Omit to take it from the running instances. */
  readonly origin?: RunOrigin;
}

/** Terraform (guarded), then a new plan on a fresh look, carried out, then the proof that nothing is left to do. */
export async function rollOut(
  session: ClusterSession,
  { intent, has, seen, confirm, origin }: RolloutOrder,
): Promise<ExitCode> {
  await checkAccount(session, has);
  const first = await preflightRollout(session, intent, has, seen);
  if (first?.kind === 'planned') await confirmWriteLoss(first.plan, confirm);
  const { description, image, strategy } = await applyStackWithSecrets(session);
  const request = { intent, description, has: has.release, image, strategy };
  const planned = await planRollout(session, request);
  if (planned.kind === 'nothing-to-do') {
    session.say(`nothing to do: ${planned.because.join('; ')}`);
    for (const caution of planned.cautions) session.say(cautionLine(caution));
    return 0;
  }
  const end = await startRollout(session, { ...request, plan: planned.plan, after: seen, confirm, origin });
  return isDone(end) ? verifyConverged(session) : reportRunEnd(session, end, session.typed.other('rollback'));
}

/**
 * Asks everything that may refuse a roll while the stack is still as it was: a run that will not begin must not have
 * changed anything. Gives the plan that it would be; null where nobody can look before Terraform has let this machine in.
 * @throws {CommandFailed} with every reason why not.
 */
export async function preflightRollout(
  session: ClusterSession,
  intent: RolloutRequest['intent'],
  has: ClusterDescription,
  last?: RunSeen,
): Promise<PlannedRollout | null> {
  await restoreSecrets(session, has);
  await refuseWeakerAccess(session);
  const { image, strategy, isSshBlocked } = await chooseSpec(session, has);
  // What is refused once Terraform has let this machine in is refused after it.
  if (isSshBlocked) return null;
  await restoreSharedSecret(session, has);
  const description = { ...has, release: session.release.name, imageId: image.image.id };
  const wanted = { intent, description, has: has.release, image, strategy };
  const planned = await planRollout(session, last === undefined ? wanted : { ...wanted, last });
  if (planned.kind === 'nothing-to-do' && planned.refusals.length > 0) {
    const { changes } = await planStack(session);
    refuseHiddenRoll(planned.refusals, changes, session.typed.other('status'));
  }
  return planned;
}
