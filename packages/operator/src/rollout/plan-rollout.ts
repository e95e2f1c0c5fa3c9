import { describeRefusal, guardLeft, planUpgrade } from '@moult/rolling-upgrade';
import {
  defaultSettings,
  listDowntime,
  listOutlasted,
  minBakeMsOf,
  type Observation,
  type PlanRequest,
  type Release,
  type StateAtRisk,
} from '@moult/rolling-upgrade/internal';
import { CommandFailed } from '@moult/service';
import { listAcceptedDowntime, refuseDowntime, refuseUnknownDowntime } from './accepted-downtime.js';
import { adaptToService } from './adapt-to-service.js';
import { configuredChecks } from './checks/runner-checks.js';
import { renameRoles } from '../messages/role-names.js';
import type {
  CheckedRollout,
  PlannedRollout,
  RolloutRequest,
  Target,
  AdmittedCluster,
} from './managed-cluster.js';
import { describeAcceptedLoss, listAcceptedRevivals, refuseLoss, selectLost } from './state-at-risk.js';

/**
 * Observes the nodes and plans their move to a target. Changes nothing.
 * @throws {CommandFailed} (4) with every reason for a refusal.
 */
export async function planRollout(target: Target, request: RolloutRequest): Promise<PlannedRollout> {
  const { intent, last } = request;
  const input = await target.observe(request);
  const atRisk = [...(input.observation.service.atRisk ?? []), ...listOutlasted(input)];
  const accepted = describeAcceptedLoss(atRisk, request.acceptedLosses);
  const seen = withCautions(input.observation, [...(request.cautions ?? []), ...accepted]);
  const acceptedDowntime = listAcceptedDowntime(request);
  // Service settings that an aborted run left changed (its guard) are restored by the next run.
  const result = planUpgrade({
    ...input,
    ...adaptToService({ ...input, release: withDefaultBake(input) }),
    observation: seen,
    intent: input.resize === undefined ? intent : 'scale',
    ...(request.only === undefined ? {} : { only: request.only }),
    checks: request.checks ?? [],
    guardLeft: guardLeft(last.progress),
    undosLeft: last.progress.undos,
    acceptedDowntime,
    acceptedRevivals: listAcceptedRevivals(atRisk, request.acceptedLosses),
  });
  if (result.kind === 'refused') {
    const { refusals } = result;
    const { sentences, next } = await target.advise(request, refusals, seen);
    const reasons = refusals.map(({ kind }) => kind);
    throw CommandFailed.of(reasons, 4, [refusals.map(describeRefusal).join(' '), ...sentences], next);
  }
  const planned: PlannedRollout =
    result.kind === 'planned'
      ? { ...result, seen }
      : {
          kind: 'nothing-to-do',
          because: result.skipped.map(
            ({ node, because }) => `${node}: ${renameRoles(because, target.deployment.roleNames)}`,
          ),
          cautions: result.cautions ?? [],
          refusals: result.refusals ?? [],
          seen,
        };
  refuseLoss(listLost(atRisk, planned, request), request.acceptedLosses);
  refuseUnknownDowntime(seen.service, listStopped(planned, request), intent, target.status);
  refuseDowntime(listDowntime(seen.service, listStopped(planned, request)), acceptedDowntime);
  await target.checkPlan(planned);
  return planned;
}

function listLost(
  atRisk: readonly StateAtRisk[],
  planned: PlannedRollout,
  { replacesLater }: RolloutRequest,
): readonly StateAtRisk[] {
  if (planned.kind === 'planned') return selectLost(atRisk, planned.plan);
  return replacesLater === true ? selectLost(atRisk, null) : [];
}

/** The nodes whose members the command stops, in this plan or a later one. */
function listStopped(planned: PlannedRollout, { replacesLater }: RolloutRequest): readonly string[] {
  if (replacesLater === true) return planned.seen.service.members.map(({ node }) => node);
  return planned.kind === 'planned' ? planned.plan.moves.map(({ node }) => node) : [];
}

/**
 * The request for an upgrade, with the configured checks.
 * @throws {CommandFailed} (1) if their configuration is invalid.
 */
export function upgradeRequest({ runner, last, rollBack }: AdmittedCluster): RolloutRequest {
  const checks = configuredChecks(runner.checks).map(({ rollback, ...check }) =>
    rollback === undefined || rollBack === undefined ? check : { ...check, rollback },
  );
  const { acceptedLosses, acceptedDowntime } = runner;
  return { intent: 'upgrade', last, checks, acceptedLosses, acceptedDowntime };
}

/**
 * Runs every check that can refuse a rollout before anything is changed. Null if the nodes cannot be planned yet.
 * @throws {CommandFailed} with every reason for a refusal.
 */
export async function checkRollout(
  cluster: Pick<AdmittedCluster, 'check'>,
  request: RolloutRequest,
): Promise<CheckedRollout | null> {
  const target = await cluster.check(request);
  return target === null ? null : { target, planned: await planRollout(target, request) };
}

/**
 * Raises the default bake time to the service's minimum. A bake time that the user set is unchanged, so the planner refuses it if it is too
 * short.
 */
function withDefaultBake({ release, rules }: Pick<PlanRequest, 'release' | 'rules'>): Release {
  const { settings } = release;
  if (settings.bakeMs !== defaultSettings.bakeMs) return release;
  const bakeMs = Math.max(settings.bakeMs, minBakeMsOf(rules.traits));
  return {
    ...release,
    settings: { ...settings, bakeMs, canaryBakeMs: Math.max(settings.canaryBakeMs, bakeMs) },
  };
}

function withCautions(seen: Observation, more: readonly string[]): Observation {
  if (more.length === 0) return seen;
  return { ...seen, service: { ...seen.service, cautions: [...(seen.service.cautions ?? []), ...more] } };
}
