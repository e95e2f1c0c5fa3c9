import { chooseSpec } from '../stack/choose-spec.js';
import type { ClusterSession } from '../session/cluster-session.js';
import { checkAccount } from '../preflight/check-account.js';
import type { ExitCode } from '@moult/service';
import { startRollout } from '../../rollout/run-rollout.js';
import { planRollout } from '../../rollout/plan-rollout.js';
import type { RunSeen } from '../../rollout/current-run.js';
import { decideAction } from '../rollout/observe-situation.js';
import { refuseWeakerAccess } from '../rollout/refuse-weaker-access.js';
import { applyStackWithSecrets } from './apply-stack.js';
import { finishCreation } from './finish-creation.js';
import { preflightRollout } from '../../rollout/roll-out.js';
import { resumeRun } from '../../rollout/resume-run.js';
import { isDone, reportRunEnd } from '../../render/describe-run-end.js';
import type { ClusterSummary } from './summary.js';
import { TimeSplit, type CreationTime, creationTimeLine } from './creation-time.js';

/** What `create --json` prints. */
export interface Created {
  readonly cluster: ClusterSummary;
  /** Null when there was nothing to do, or a run that was begun before went on. */
  readonly took: CreationTime | null;
}

/**
 * Creates the cluster, or finishes creating it: Terraform, secrets, then the instances of all nodes side by side. Run
 * again it goes on where it was stopped, and changes nothing when there is nothing to do.
 */
export async function create(
  session: ClusterSession,
  answer: (created: Created) => void = () => undefined,
): Promise<ExitCode> {
  const began = performance.now();
  // A key that no machine would accept is found before anything is made.
  await session.login();
  const { action, seen } = await decideAction(session, 'create');
  if (action.kind === 'resume') {
    return resumeRun(session, { run: action.run, seen }, (cluster) => answer({ cluster, took: null }));
  }
  await checkAccount(session, action.has);
  if (action.intent === 'heal' && action.has !== null)
    await preflightRollout(session, 'heal', action.has, seen);
  else {
    // Of a cluster that was destroyed, data and secrets may be left.
    await refuseWeakerAccess(session);
    await chooseSpec(session, action.has);
  }
  return make(session, { intent: action.intent, seen, began }, answer);
}

async function make(
  session: ClusterSession,
  what: { readonly intent: 'create' | 'heal'; readonly seen: RunSeen; readonly began: number },
  answer: (created: Created) => void,
): Promise<ExitCode> {
  const { intent, seen, began } = what;
  const { description, image, strategy, terraformMs, terraformCalls } = await applyStackWithSecrets(session);
  const wanted = { intent, description, image, strategy } as const;
  const considered = await planRollout(session, wanted);
  if (considered.kind === 'nothing-to-do') {
    session.say(`nothing to do: ${considered.because.join('; ')}`);
    // A run that was killed right after its end has not done all of this.
    answer({ cluster: await finishCreation(session, description), took: null });
    return 0;
  }
  const split = new TimeSplit();
  const end = await startRollout(timed(session, split), { ...wanted, plan: considered.plan, after: seen });
  if (!isDone(end)) return reportRunEnd(session, end, session.typed.other('create'));
  const cluster = await finishCreation(session, description);
  const took = split.took({ wholeMs: performance.now() - began, terraformMs, terraformCalls });
  session.say(creationTimeLine(took));
  answer({ cluster, took });
  return 0;
}

/** The same session, whose runs are heard by a clock too. */
function timed(session: ClusterSession, split: TimeSplit): ClusterSession {
  return {
    ...session,
    onEvent: (event) => {
      split.hear(event);
      session.onEvent?.(event);
    },
  };
}
