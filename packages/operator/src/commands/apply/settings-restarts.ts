import type { ClusterDescription } from '@moult/cluster-stack/internal';
import { errorMessage, FailureWatch, listFailures, type StateAtRisk } from '@moult/rolling-upgrade/internal';
import { type ClusterSettingsSupport, CommandFailed, poll, type Reason } from '@moult/service';
import { readRunningStack } from '../../backup/cluster-state.js';
import type { Gate } from '../../rollout/checks/gate.js';
import { describeCauses, refuseFailedMembers } from '../../rollout/diagnosis/remedies.js';
import { nodesOf } from '../../provisioned/engine/release-of.js';
import { observeUntilHealthy } from '../../rollout/observe-until-healthy.js';
import { describeAcceptedLoss, refuseLoss } from '../../rollout/state-at-risk.js';
import { readSettingsChange, type SettingsChange } from '../../state/settings-record.js';
import { openObservedCluster } from '../../provisioned/rollout/open-run.js';
import {
  type LeasedSession,
  recordsOf,
  type AccountSession,
} from '../../provisioned/session/cluster-session.js';
import { cautionLine } from '../../messages/plan-lines.js';
import type { ObservedCluster } from '../../provisioned/engine/open-cluster.js';
import { appliedDeployment, readDeployment } from '../../state/deployment-record.js';
import {
  listGatesAfter,
  listGatesBefore,
  notifyHooks,
  passGates,
  readChange,
  recordEvent,
  type Restarting,
} from './settings-gates.js';
import { requireLogins, restartUses } from '../../provisioned/rollout/rejected-logins.js';
import { approvalName } from '../../messages/describe-run-end.js';

/** How a change of cluster settings has ended for now. `unchanged`: every member already had the settings, or none are wanted. */
export type SettingsEnd =
  | { readonly kind: 'unchanged' | 'done' }
  | { readonly kind: 'aborted'; readonly isStored: boolean }
  | { readonly kind: 'paused'; readonly because: string; readonly reasons: readonly Reason[] };

/** Null once every member has the settings. `stopped`: an operator has asked to stop the change while it waited for the members. */
type Step = Awaited<ReturnType<ClusterSettingsSupport['findStep']>> | 'stopped';

/** How long the members may take to become healthy between two steps (ms). */
const healthyMs = 900_000;

/**
 * Performs the steps that give every member the definition's settings, and journals them. Each step follows from the members' state, so a
 * killed command can be repeated. `gates` is null if the change is exempt from checks and from an earlier request to stop.
 */
export async function restartForSettings(
  leased: LeasedSession,
  gates: readonly Gate[] | null,
): Promise<SettingsEnd> {
  const stack = await readRunningStack(leased.session);
  const serviceVersion = (await findRecordedVersion(leased)) ?? '';
  const restarting = { leased, stack, serviceVersion, isExempt: gates === null };
  const before = await readChange(leased);
  if (before === null) return runChange(restarting, gates ?? []);
  warnOfDropped(leased.session, before);
  if (gates !== null) return continueChange(restarting, gates, before);
  await finishChange(leased, 'superseded by a rollback, a restore or a creation');
  return runChange(restarting, []);
}

async function continueChange(
  restarting: Restarting,
  gates: readonly Gate[],
  { phase }: SettingsChange,
): Promise<SettingsEnd> {
  const { leased } = restarting;
  if (phase === 'aborting') return endChange(restarting, gates, 'aborted');
  if (leased.session.release.clusterSettings === undefined) {
    await endChange(restarting, gates, 'aborted');
    return { kind: 'unchanged' };
  }
  if (phase === 'paused') return readPause(leased);
  if (phase === 'halted')
    await recordEvent(leased, { kind: 'resumed', says: 'the settings are applied again' });
  return runChange(restarting, gates);
}

/** A setting that the definition omits keeps its stored value, which only some members may have yet. */
function warnOfDropped({ release, say }: AccountSession, { parameters }: SettingsChange): void {
  const dropped = parameters.filter((name) => !Object.hasOwn(release.clusterSettings ?? {}, name));
  if (dropped.length > 0)
    say(
      cautionLine(
        `clusterSettings no longer names ${dropped.join(', ')}, whose change is unfinished. A member that has not restarted takes the new value at its next start. To undo the change, name the previous value and apply it.`,
      ),
    );
}

async function runChange(restarting: Restarting, gates: readonly Gate[]): Promise<SettingsEnd> {
  const { leased, stack } = restarting;
  if (leased.session.release.clusterSettings !== undefined)
    await requireLogins(leased.session, stack, restartUses);
  await using opened = await openObservedCluster(leased.session, stack);
  const findStep = (deadlineMs = healthyMs): Promise<Step> =>
    waitForStep({ leased, opened, stack }, deadlineMs);
  const first = await findStep();
  if ((await readChange(leased)) === null) {
    if (first === null) return { kind: 'unchanged' };
    await recordEvent(leased, {
      kind: 'begun',
      says: JSON.stringify(leased.session.release.clusterSettings),
    });
    await notifyHooks(restarting, gates, { at: 'run-start' });
  }
  const isDone = await performSteps(restarting, gates, { first, findStep }).catch(async (error: unknown) => {
    const end = { kind: 'blind', because: errorMessage(error) } as const;
    await notifyHooks(restarting, gates, { at: 'run-halt', end }).catch(() => undefined);
    throw error;
  });
  if (isDone) return await endChange(restarting, gates, 'done');
  if ((await readChange(leased))?.phase === 'aborting') return await endChange(restarting, gates, 'aborted');
  const pause = await readPause(leased);
  await notifyHooks(restarting, gates, { at: 'run-halt', end: { kind: 'paused', because: pause.because } });
  return pause;
}

/** Returns false if a check or an operator has stopped the change. */
async function performSteps(
  restarting: Restarting,
  gates: readonly Gate[],
  { first, findStep }: { readonly first: Step; readonly findStep: (deadlineMs?: number) => Promise<Step> },
): Promise<boolean> {
  const { leased, stack } = restarting;
  // A member restarts once for the limits that rise and once for those that fall, and up to four steps store settings. Each step may have to
  // pass its checks twice.
  const maxAttempts = 2 * (2 * stack.nodes.length + 4);
  for (
    let [step, attempts] = [first, 0];
    attempts <= maxAttempts;
    [step, attempts] = [await findStep(), attempts + 1]
  ) {
    if (step === 'stopped') return false;
    if (!(await verifyRestart(restarting, gates, step === null))) return false;
    if (step === null) return true;
    const { node } = step;
    const where = node === undefined ? {} : { node };
    if (!(await passGates(restarting, listGatesBefore(gates, node), { at: 'before-node', ...where })))
      return false;
    // Safety rule: the checks may have taken long, so the members are observed again. Waiting for them now could outlast the window.
    const current = gates.length === 0 ? step : await findStep(0).catch(() => null);
    if ((await readChange(leased))?.phase !== 'running') return false;
    await performIfDue(restarting, step, current);
  }
  throw await recordHalt(
    leased,
    new Error('The members still have other values after their restarts, or do not stay healthy.'),
  );
}

/** Performs the current step, unless the checks were passed for another node. */
async function performIfDue(
  restarting: Restarting,
  checked: { readonly node?: string },
  current: Step,
): Promise<void> {
  if (current === null || current === 'stopped' || current.node !== checked.node) return;
  const { leased } = restarting;
  const { node } = current;
  const says = [current.says, ...admitLoss(restarting, current)].join('. ');
  const parameters = Object.keys(leased.session.release.clusterSettings ?? {});
  leased.signals.leave.throwIfAborted();
  await recordEvent(leased, { kind: 'step', says, parameters, ...(node !== undefined && { node }) });
  await leased.still();
  leased.session.say(`cluster settings: ${says}`);
  await current.perform().catch(async (error: unknown) => {
    throw await recordHalt(leased, error);
  });
}

/** Returns the sentences that record what a step loses. Safety rule: a planned step loses only what the operator has accepted. */
function admitLoss(
  { leased, isExempt }: Restarting,
  { atRisk = [] }: { readonly atRisk?: readonly StateAtRisk[] },
): readonly string[] {
  if (isExempt) return atRisk.map(({ says }) => says);
  refuseLoss(atRisk, leased.session.acceptedLosses);
  return describeAcceptedLoss(atRisk, leased.session.acceptedLosses);
}

/** Journals a failure, and returns it. An interrupt is no failure, and an operator's request to stop stays in force. */
async function recordHalt(leased: LeasedSession, error: unknown): Promise<unknown> {
  if (!leased.signals.leave.aborted && (await readChange(leased))?.phase === 'running')
    await recordEvent(leased, { kind: 'halted', says: errorMessage(error) });
  return error;
}

/** Passes the checks that follow the last restart, also if another process has begun it. All members are healthy. */
async function verifyRestart(
  restarting: Restarting,
  gates: readonly Gate[],
  isLast: boolean,
): Promise<boolean> {
  const change = await readChange(restarting.leased);
  if (change?.unverified == null) return true;
  const node = change.unverified;
  if (change.phase !== 'running' && !isLast) return false;
  if (!(await passGates(restarting, listGatesAfter(gates, change, isLast), { at: 'after-node', node })))
    return false;
  await recordEvent(restarting.leased, { kind: 'verified', says: 'every member is healthy', node });
  return true;
}

/** Safety rule: a member restarts only while all are healthy. */
function waitForStep(
  {
    leased,
    opened,
    stack,
  }: { readonly leased: LeasedSession; readonly opened: ObservedCluster; readonly stack: ClusterDescription },
  deadlineMs: number,
): Promise<Step> {
  const { service, clusterSettings: wanted } = leased.session.release;
  const support = service.provisioning?.clusterSettings;
  if (wanted === undefined || support === undefined) return Promise.resolve(null);
  const isFatal = (error: unknown): boolean => error instanceof CommandFailed;
  const watch = new FailureWatch();
  return poll<Step>(
    async () => {
      const seen = await observeUntilHealthy(opened.observationPorts, {
        cluster: stack.cluster,
        nodes: nodesOf(stack),
      });
      const healthy = seen.service.members.filter(
        ({ answer }) => answer.kind === 'answered' && answer.healthy,
      );
      if (healthy.length === stack.nodes.length)
        return { kind: 'done', value: await support.findStep(opened.reach, wanted) };
      const { phase = 'running' } = (await readChange(leased)) ?? {};
      if (phase === 'running')
        refuseFailedMembers(watch.confirm(seen.at, listFailures(seen)), leased.session.hints);
      return phase === 'running'
        ? { kind: 'not-yet', because: ['not all are healthy', ...describeCauses(seen)].join('; ') }
        : { kind: 'done', value: 'stopped' };
    },
    { what: 'the members', everyMs: 1_000, deadlineMs, signal: leased.signals.leave, isFatal },
  );
}

async function readPause({
  session,
}: LeasedSession): Promise<Extract<SettingsEnd, { readonly kind: 'paused' }>> {
  const entries = await readSettingsChange(recordsOf(session));
  const { says: because = '', check } = entries.findLast(({ kind }) => kind === 'paused') ?? {};
  const cause: readonly Reason[] = [check === approvalName ? 'approval-required' : 'paused-by-check'];
  return { kind: 'paused', because, reasons: ['paused', ...(check === undefined ? [] : cause)] };
}

async function endChange(
  restarting: Restarting,
  gates: readonly Gate[],
  outcome: 'aborted' | 'done',
): Promise<SettingsEnd> {
  const { isStored = true } = (await readChange(restarting.leased)) ?? {};
  await notifyHooks(restarting, gates, { at: 'run-end', end: { kind: 'finished', outcome, left: [] } });
  await finishChange(restarting.leased, outcome);
  return outcome === 'done' ? { kind: outcome } : { kind: outcome, isStored };
}

async function finishChange(leased: LeasedSession, says: string): Promise<void> {
  await recordEvent(leased, { kind: 'finished', says });
}

async function findRecordedVersion({ session }: LeasedSession): Promise<string | undefined> {
  const record = await readDeployment(recordsOf(session));
  return record === null ? undefined : appliedDeployment(record).definition.service.version;
}
