import { decideAction } from '../../rollout/admit-action.js';
import { checkRollout, planRollout } from '../../rollout/plan-rollout.js';
import { resumeRun, startRun } from '../../rollout/run-rollout.js';
import { checkAccount } from '../preflight/check-account.js';
import { readProvisioned, accountCheckOf } from './provisioned-cluster.js';
import { refuseWeakerAccess } from './refuse-weaker-access.js';
import { stackTarget } from './stack-target.js';
import { type ClusterSession, secretsOf } from '../session/cluster-session.js';
import { chooseSpec } from '../stack/choose-spec.js';
import { applyStackWithSecrets } from './apply-stack.js';
import { type CreationTime, creationTimeLine, TimeSplit } from './creation-time.js';
import { finishCreation } from './finish-creation.js';
import type { ClusterSummary } from './summary.js';
import type { StackRequest } from '../stack/stack-request.js';

/** The result of `create --json`. */
export interface Created {
  readonly cluster: ClusterSummary;
  /** The duration of each phase; null if there was nothing to do, or an earlier run was resumed. */
  readonly took: CreationTime | null;
}

/** Creates or repairs the cluster: Terraform, secrets, then the instances of all nodes in parallel. It resumes an interrupted creation. */
export async function create(
  given: ClusterSession,
  cautions: readonly string[] = [],
  stackRequest: StackRequest = {},
): Promise<Created | undefined> {
  const began = performance.now();
  // Checks the SSH key first, so that an unusable one is reported before anything is created.
  await given.login();
  let created: Created | undefined;
  const untimed = (summary: ClusterSummary): void => {
    created = { cluster: summary, took: null };
  };
  const read = await readProvisioned(given, { onCreated: untimed, request: stackRequest });
  const action = await decideAction('create', read);
  const { cluster } = action;
  const session = { ...given, operations: cluster.scope };
  if (action.kind === 'resume') {
    await resumeRun(cluster, action.record);
    return created;
  }
  const request = {
    intent: action.intent,
    last: cluster.last,
    cautions,
    acceptedLosses: given.acceptedLosses,
    acceptedDowntime: given.acceptedDowntime,
  };
  if (action.intent === 'heal') await checkRollout(cluster, request);
  else {
    await checkAccount(accountCheckOf(session), read.stack, session.say);
    // Even a new cluster is checked for an image without authentication, because it may reuse data and secrets left from a destroyed one.
    await refuseWeakerAccess(secretsOf(session), session.release, session.hints);
    await chooseSpec(session, read.stack);
  }
  const applied = await applyStackWithSecrets(session, stackRequest);
  const split = new TimeSplit();
  const onCreated = (summary: ClusterSummary): void => {
    const { terraformMs, terraformCalls } = applied;
    const took = split.took({ wholeMs: performance.now() - began, terraformMs, terraformCalls });
    session.say(creationTimeLine(took));
    created = { cluster: summary, took };
  };
  const target = stackTarget(session, { ...applied, onCreated });
  const planned = await planRollout(target, request);
  if (planned.kind === 'nothing-to-do') {
    // An approved plan has other changes, such as cluster settings.
    const idleText = stackRequest.hasShownPlan === true ? 'no node is replaced' : 'nothing to do';
    session.say(`${idleText}: ${planned.because.join('; ')}`);
    // Runs the final steps, such as enabling authentication, even with an empty plan, because an earlier command may have been killed
    // before them.
    return { cluster: await finishCreation(session, applied.description), took: null };
  }
  const onEvent: ClusterSession['onEvent'] = (event) => {
    split.hear(event);
    session.onEvent?.(event);
  };
  await startRun(
    { ...cluster, runner: { ...cluster.runner, onEvent } },
    { target, planned, last: cluster.last },
  );
  return created;
}
