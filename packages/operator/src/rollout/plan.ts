import type { ClusterDescription } from '@moult/cluster-stack';
import type { Observation, Plan } from '@moult/rolling-upgrade';
import type { ClusterSession } from '../provisioned/session/cluster-session.js';
import type { ExitCode } from '@moult/service';
import { idleLines, planLines } from '../render/plan-lines.js';
import { observeForRollout, planRollout } from './plan-rollout.js';
import { type RunSeen, runUnderWay } from './current-run.js';
import type { Actions } from './next-action.js';
import { decideAction } from '../provisioned/rollout/observe-situation.js';
import { refuseWeakerAccess } from '../provisioned/rollout/refuse-weaker-access.js';
import { changeLines } from '../provisioned/stack/change-lines.js';
import { isLockedOut } from '../provisioned/stack/choose-spec.js';
import { clusterCautions } from '../provisioned/stack/cluster-cautions.js';
import { refuseForbidden } from '../provisioned/stack/refuse-forbidden.js';
import { planStack, type StackPlan } from '../provisioned/commands/apply-stack.js';
import { sayCredentialsEnd } from '../provisioned/commands/credentials-end.js';
import { expectedLine } from './expected.js';
import { runLines } from './status.js';

/** Says what would happen, in which order and why. Changes nothing. 2 when something would. */
export async function plan(session: ClusterSession, answer: (plan: unknown) => void): Promise<ExitCode> {
  const { action, seen } = await decideAction(session, 'plan');
  // A run that is over is a matter for `status`.
  const runSummary = runUnderWay(seen) === null ? [] : runLines(seen, session.typed);
  for (const line of runSummary) session.say(line);
  // Members are asked meanwhile: what each of the two takes, the other need not wait for.
  const looking = look(session, action);
  const looked = looking.catch(() => undefined);
  // Also where the plan is refused, no session to a machine may be opened once the command has closed them.
  const planned = await planStack(session, 'counts').finally(() => looked);
  const { image, spec, changes, differs, halfMade, existing } = planned;
  for (const line of differs) session.say(line);
  if (halfMade.length > 0) {
    for (const address of halfMade) session.say(`only partly created: ${address}; create keeps it`);
    session.say(`Terraform can plan the rest once it is kept: ${session.typed.other('create')}`);
    await sayCredentialsEnd(session);
    answer({ terraform: null, image: image.image, roll: null });
    return 2;
  }
  if (action.kind === 'show-roll') refuseForbidden(changes, spec);
  for (const line of changeLines(changes, existing === null ? 'new' : 'stands')) session.say(line);
  session.say(
    `image: ${image.image.name} ${image.image.version} (${image.image.id}), ${session.release.service.name} ${image.serviceVersion}`,
  );
  if (action.kind === 'show-creation') {
    session.say(`${String(spec.nodes)} nodes would be created, all side by side`);
    await sayCredentialsEnd(session);
    answer({ terraform: changes, image: image.image, roll: null });
    return 2;
  }
  const { roll, ...rest } = await rollOf(session, { existing: action.description, seen, looking }, planned);
  answer({ terraform: changes, image: image.image, roll, ...rest });
  return roll === null && changes.length === 0 ? 0 : 2;
}

/** The cluster as it is; null while there is none, or nobody gets in from here before Terraform has changed that. */
async function look(session: ClusterSession, action: Actions['plan']): Promise<Observation | null> {
  if (action.kind !== 'show-roll' || (await isLockedOut(session, action.description))) return null;
  return observeForRollout(session, action.description);
}

/** Says how the nodes would be replaced, which is null where none would be, or where nobody can tell yet. */
async function rollOf(
  session: ClusterSession,
  {
    existing,
    seen,
    looking,
  }: {
    readonly existing: ClusterDescription;
    readonly seen: RunSeen;
    readonly looking: Promise<Observation | null>;
  },
  { image, strategy, isSshBlocked, changes }: StackPlan,
): Promise<{ readonly roll: Plan | null; readonly cautions?: readonly string[] }> {
  await refuseWeakerAccess(session);
  if (isSshBlocked) {
    session.say('the order is known once Terraform has opened SSH to this machine');
    await sayCredentialsEnd(session);
    return { roll: null };
  }
  // A template that Terraform is going to change gets the next version; nothing else of the description changes.
  const version =
    existing.launchTemplate.version + (changes.some(({ type }) => type === 'aws_launch_template') ? 1 : 0);
  const description = {
    ...existing,
    release: session.release.name,
    imageId: image.image.id,
    launchTemplate: { ...existing.launchTemplate, version },
  };
  const cautions = await clusterCautions(session);
  const observed = await looking;
  const considered = await planRollout(session, {
    intent: 'upgrade',
    description,
    has: existing.release,
    image,
    strategy,
    cautions,
    last: seen,
    ...(observed === null ? {} : { observed }),
  });
  if (considered.kind === 'nothing-to-do') {
    for (const line of idleLines(considered)) session.say(line);
    return { roll: null, cautions: considered.cautions };
  }
  for (const line of planLines(considered.plan, considered.seen)) session.say(line);
  session.say(expectedLine(considered.plan));
  return { roll: considered.plan };
}
