import { type AgentStatus, formatAgents, summariseAgents } from '../messages/agent-lines.js';
import { cautionLine, idleLines, planLines, shortPlanLines } from '../messages/plan-lines.js';
import { runUnderWay } from '../state/current-run.js';
import { describeUnfinished } from '../state/finalization-record.js';
import type { Operation } from '../state/operation.js';
import { reportOutcome } from '../messages/outcome.js';
import { sayWindowWait } from './checks/runner-checks.js';
import { expectedLine } from './expected.js';
import type { ManagedCluster, PlannedRollout, Runner, Target } from './managed-cluster.js';
import { decideAction, admitVersion } from './admit-action.js';
import { listOverrideWarnings, type OverrideReport } from './overrides.js';
import { readPlanNames } from './plan-names.js';
import { planRollout, upgradeRequest } from './plan-rollout.js';
import { describeLastRun } from './status.js';
import { sayDetails } from '../messages/say-details.js';

/** A plan of changes. */
export interface PlanResult {
  readonly hasChanges: boolean;
  /** The plan as `--json` prints it, and as `--out` saves it. */
  readonly document: Readonly<Record<string, unknown>>;
}

/** Prints what an upgrade would do, in which order and why. Changes nothing. */
export async function planCluster(given: ManagedCluster): Promise<PlanResult> {
  const { cluster, unfinished } = await decideAction('plan', given);
  const { runner, last } = cluster;
  const request = upgradeRequest(cluster);
  if (runUnderWay(last) !== null)
    reportOutcome(runner, describeLastRun(last, runner.hints, runner.roleNames));
  const { hasChanges, result, target } = await cluster.preview();
  const planned = target === null ? null : await planRollout(target, request);
  await admitVersion(cluster, planned);
  sayFinalization(runner, unfinished);
  const findings = { ...sayAgents(runner, planned), ...(await sayOverrides(runner, target, planned)) };
  if (target !== null && planned?.kind === 'planned') {
    await sayPlan(runner, target, planned);
    return { hasChanges: true, document: { ...result, ...findings, roll: planned.plan } };
  }
  const isIdle = planned?.kind === 'nothing-to-do';
  if (isIdle) for (const line of idleLines(planned)) runner.say(line);
  return {
    hasChanges,
    document: { ...result, ...findings, roll: null, ...(isIdle ? { cautions: planned.cautions } : {}) },
  };
}

/** Prints a plan for approval, with its gates and its expected duration. */
export async function sayPlan(
  runner: Runner,
  { deployment }: Target,
  { plan, seen }: Extract<PlannedRollout, { readonly kind: 'planned' }>,
): Promise<void> {
  const names = await readPlanNames(deployment, plan, seen);
  sayDetails(runner, planLines(plan, seen, names), shortPlanLines(plan, seen, names));
  if (plan.checks !== undefined) sayWindowWait(runner, plan.settings.canaryBakeMs);
  runner.say(expectedLine(plan));
}

/** Prints the client agents, compared with the version that the members will have. */
function sayAgents({ say }: Runner, planned: PlannedRollout | null): AgentStatus {
  if (planned === null) return {};
  const { service } = planned.seen;
  const status = summariseAgents(service);
  const running = service.members.flatMap(({ answer }) => (answer.kind === 'answered' ? answer.version : []));
  for (const line of formatAgents(
    status,
    planned.kind === 'planned' ? [planned.plan.serviceVersion] : running,
  ))
    say(line);
  return status;
}

/** An override is only a warning, and no pending change, because `apply` does not remove it. */
async function sayOverrides(
  { say }: Runner,
  target: Target | null,
  planned: PlannedRollout | null,
): Promise<{ readonly overrides?: OverrideReport }> {
  const overrides = planned === null ? undefined : await target?.readOverrides?.(planned.seen);
  for (const warning of listOverrideWarnings(overrides)) say(cautionLine(warning));
  return overrides === undefined ? {} : { overrides };
}

function sayFinalization({ say, hints }: Runner, unfinished: readonly Operation[]): void {
  const begun = unfinished.find((one) => one.kind === 'finalization');
  if (begun !== undefined)
    say(
      cautionLine(`The ${describeUnfinished(begun.entry)}. Finish it with: ${hints.other('finalize').text}`),
    );
}
