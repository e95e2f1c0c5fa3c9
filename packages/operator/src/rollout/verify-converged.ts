import { listProblems, type Observation, type Plan } from '@moult/rolling-upgrade/internal';
import { CommandFailed } from '@moult/service';
import { type ObservedRun, runToResume } from '../state/current-run.js';
import { recordReportedRestart } from '../state/reported-restart.js';
import type { AdmittedCluster, Deployment, Runner } from './managed-cluster.js';
import { planRollout } from './plan-rollout.js';

/**
 * How often the final check observes a member that has become unhealthy since the run ended, which gives it at least half a minute to
 * recover.
 */
const maxObservations = 30;

/**
 * Finishes a completed run, and proves that planning again finds nothing to do. Returns the final observation.
 * @throws {CommandFailed} (3) with the changes that are still pending.
 */
export async function verifyConverged(
  { say, hints }: Pick<Runner, 'hints' | 'say'>,
  deployment: Deployment,
  { plan, last }: { readonly plan: Plan; readonly last: ObservedRun },
): Promise<Observation> {
  const { target, pending } = await deployment.recheck(plan);
  // The check after a rollback plans as a rollback too, so that it skips requirements of an upgrade, such as free disk space.
  const intent = plan.intent === 'rollback' ? 'rollback' : 'heal';
  const again = await planRollout(target, { intent, last, maxObservations }).catch(reportAsNotConverged);
  await deployment.finish(plan, last);
  if (again.kind === 'nothing-to-do' && (pending ?? []).length === 0) {
    say(
      pending === null
        ? 'done: nothing is left to do.'
        : 'done: a second plan finds nothing to change, in Terraform or on the nodes.',
    );
    return again.seen;
  }
  const { moves = [], spares = [] } = again.kind === 'planned' ? again.plan : {};
  const left = [
    ...(pending ?? []),
    ...moves.map(({ node, because }) => `${node}: ${because}`),
    ...spares.map((id) => `${id} is a spare instance`),
  ];
  throw CommandFailed.of(
    'not-converged',
    3,
    `The run has finished, but the cluster has not converged: ${left.join('; ')}.`,
    hints.other(moves.length + spares.length > 0 ? 'status' : 'plan'),
  );
}

/**
 * Finishes a completed restart, which has no target to plan for again. Returns the final observation.
 * @throws {CommandFailed} (3) if a restarted member is no longer healthy.
 */
export async function verifyRestarted(
  { runner: { say, hints }, records }: Pick<AdmittedCluster, 'records' | 'runner'>,
  deployment: Deployment,
  { plan, last }: { readonly plan: Plan; readonly last: ObservedRun },
): Promise<Observation> {
  const nodes = plan.moves.map(({ node }) => node);
  const seen = await deployment.report.observe(plan.excused === undefined ? maxObservations : undefined);
  await deployment.finish(plan, last);
  const unhealthy = seen.service.members.flatMap((one) =>
    nodes.includes(one.node) && listProblems(one).length > 0 ? one.node : [],
  );
  const done = plan.inPlace?.reboot === true ? 'rebooted' : 'restarted';
  if (unhealthy.length === 0) say(`done: ${done} and healthy: ${nodes.join(', ')}.`);
  await recordReportedRestart(records, runToResume(last).run);
  if (unhealthy.length === 0) return seen;
  const because = `The run has finished, but ${unhealthy.join(', ')} is no longer healthy.`;
  throw CommandFailed.of('not-converged', 3, because, hints.other('status'));
}

/** Converts a refusal (exit code 4) by the final check into exit code 3, because 4 would claim that nothing was changed. */
function reportAsNotConverged(error: unknown): never {
  if (!(error instanceof CommandFailed) || error.exitCode !== 4) throw error;
  const sentences = ['The run has finished, but the final check failed.', ...error.sentences];
  throw CommandFailed.of(['not-converged', ...error.reasons], 3, sentences, error.step);
}
