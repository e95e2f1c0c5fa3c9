import type { ClusterSession } from '../provisioned/session/cluster-session.js';
import { CommandFailed, type ExitCode } from '@moult/service';
import { planRollout } from './plan-rollout.js';
import { openObservedCluster } from '../provisioned/rollout/open-run.js';
import { planStack } from '../provisioned/commands/apply-stack.js';
import { demandLogin } from '../provisioned/commands/finish-creation.js';
import { observeForSummary, saySummary, summarise } from '../provisioned/commands/summary.js';

/** Every member was healthy when the roll ended: one that is not a moment later gets half a minute and more. */
const mostLooks = 30;

/** The proof that a roll is done: a second terraform plan is empty, and a second roll plan is too. */
export async function verifyConverged(session: ClusterSession): Promise<ExitCode> {
  const { existing, changes, halfMade, image, strategy } = await planStack(session);
  if (existing === null) throw new Error('the stack is not in the state any more');
  const rest = await planRollout(session, {
    intent: 'heal',
    description: existing,
    image,
    strategy,
    mostLooks,
  });
  await using opened = await openObservedCluster(session, existing);
  // Before the look, which says how to log in. The roll is done in any case.
  const refusal = await demandLogin(session, existing, opened);
  if (refusal !== null) session.say(refusal);
  const seen = await observeForSummary(session, existing, opened);
  saySummary(session, await summarise(session, existing, seen));
  if (changes.length === 0 && halfMade.length === 0 && rest.kind === 'nothing-to-do') {
    session.say('done: a second plan of Terraform is empty, and a second plan of the roll is too.');
    return 0;
  }
  const left = [
    ...halfMade.map((address) => `${address} is only partly created`),
    ...changes.map(({ action, address }) => `terraform would ${action} ${address}`),
    ...(rest.kind === 'planned' ? rest.plan.moves.map(({ node, because }) => `${node}: ${because}`) : []),
  ];
  throw CommandFailed.of(
    'not-converged',
    3,
    `The roll is done, but the cluster has not converged: ${left.join('; ')}.`,
    session.typed.other('plan'),
  );
}
