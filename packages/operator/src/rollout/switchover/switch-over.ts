import { tmpdir } from 'node:os';
import {
  errorMessage,
  hasLeader,
  type ImageCheck,
  type ObservedService,
  settingsSchema,
} from '@moult/rolling-upgrade/internal';
import { CommandFailed, type ServiceDefinition } from '@moult/service';
import type { HeldLease } from '../../account/held-lease.js';
import { type OperationScope, withOperation } from '../../state/with-operation.js';
import { createDecline } from '../../messages/outcome.js';
import { cautionLine } from '../../messages/plan-lines.js';
import type { Confirm } from '../confirm-write-loss.js';
import type { Runner } from '../managed-cluster.js';
import { emptyObservation } from '../members.js';
import { recordAcceptedLoss } from '../record-loss.js';
import { mayLose, refuseLoss, selectLost } from '../state-at-risk.js';
import {
  decideSwitchover,
  findImageObstacle,
  listUnhealthy,
  refuseUnsupported,
  type SwitchoverDecision,
  type SwitchoverRefusal,
  type Transfer,
} from './decide-switchover.js';
import {
  type CheckedTransfer,
  type LeaderReport,
  type RequestEnd,
  requestTransfer,
  type Switching,
  waitUntilHealthy,
} from './transfer-leadership.js';

/** The leaders before and after a switchover. */
export interface LeaderChange {
  readonly previousLeader: string;
  readonly leader: string;
}

/** The input of `switchover`. */
export interface SwitchoverRequest {
  /** The node that is to lead. Undefined selects one. */
  readonly node: string | undefined;
  readonly confirm: Confirm;
}

/** A cluster that has admitted the command, with open connections to its members. */
export interface SwitchoverCluster extends Omit<Switching, 'settings'> {
  readonly scope: OperationScope;
}

type AlreadyLeads = Extract<SwitchoverDecision, { readonly kind: 'already-leads' }>;

/** How often the members are observed before a candidate counts as lagging. One sample can fall into a burst of writes. */
const maxObservations = 5;

/**
 * Refuses a switchover for which no member has to be queried.
 * @throws {CommandFailed} (4) if the service has no leader; (1) if the node is not in the cluster.
 */
export function validateSwitchover(
  service: ServiceDefinition,
  nodes: readonly string[],
  node: string | undefined,
): void {
  const { traits } = service.rules(emptyObservation, '');
  if (!hasLeader(traits)) throw CommandFailed.of('not-supported', 4, refuseUnsupported(traits).because);
  if (node !== undefined && !nodes.includes(node))
    throw CommandFailed.ofInput(`There is no node ${node}. The nodes are ${nodes.join(', ')}.`);
}

/**
 * Moves the leader to another node, and waits until the cluster is healthy. It keeps no record, because the service completes a transfer by
 * itself. Safety rule: the cluster is assessed again under the lease, because the confirmation prompt may have been open for hours.
 * @throws {CommandFailed} (4) if nothing was changed; (3) if the members do not confirm the transfer.
 */
export async function switchOver(
  cluster: SwitchoverCluster,
  request: SwitchoverRequest,
): Promise<LeaderChange> {
  const { runner, scope } = cluster;
  const switching = { ...cluster, settings: settingsSchema.parse(runner.settings ?? {}) };
  const shown = await assess(switching, request.node);
  if (shown.kind === 'already-leads') return reportLeader(runner, shown.leader, shown.leader);
  if (!(await confirmTransfer(runner, shown, request.confirm))) throw createDecline();
  const leader = await withOperation(scope, runner, async (lease) => {
    const fresh = await assess(switching, shown.to);
    if (fresh.kind === 'already-leads') return fresh.leader;
    if (fresh.from === shown.from) {
      await recordAcceptedLoss(
        scope.records,
        runner,
        `switchover from ${fresh.from} to ${fresh.to}`,
        fresh.seen,
      );
      return transfer(switching, fresh, lease);
    }
    const because = `The leader has changed from ${shown.from} to ${fresh.from} in the meantime.`;
    throw CommandFailed.of('stale-plan', 4, because, runner.hints.other('status'));
  });
  return reportLeader(runner, shown.from, leader);
}

/** Runs every check that precedes a transfer. It changes nothing, and throws the refusal. */
async function assess(
  switching: Switching,
  candidate: string | undefined,
): Promise<AlreadyLeads | CheckedTransfer> {
  const { service, connection } = switching;
  const { seen, decision } = await observeAndDecide(switching, candidate);
  if (decision.kind === 'refused') throw toFailure(switching, decision);
  if (decision.kind === 'already-leads') return decision;
  const { acceptedLosses } = switching.runner;
  refuseLoss(selectLost(seen.atRisk ?? [], null), acceptedLosses);
  const acceptsLoss = (name: string): boolean => mayLose(name, undefined, acceptedLosses);
  // A transfer saves no snapshot, so nothing is written to the folder.
  const driver = service.driver({
    connection,
    rules: service.rules(seen, ''),
    snapshots: tmpdir(),
    acceptsLoss,
  });
  const move = { ...decision, seen, driver };
  await requireImageFit(switching, move);
  return move;
}

async function observeAndDecide(
  switching: Switching,
  candidate: string | undefined,
): Promise<{ readonly seen: ObservedService; readonly decision: SwitchoverDecision }> {
  const { observe, service, settings, clock, runner } = switching;
  for (let observations = 1; ; observations += 1) {
    runner.interrupts.first.throwIfAborted();
    const seen = await observe();
    const { traits } = service.rules(seen, '');
    const decision = decideSwitchover({ seen, traits, candidate, maxLag: settings.maxLag });
    const isFinal = decision.kind !== 'refused' || decision.isTransient !== true;
    if (isFinal || observations === maxObservations) return { seen, decision };
    await clock.sleep(settings.pollMs);
  }
}

async function requireImageFit(switching: Switching, move: CheckedTransfer): Promise<void> {
  const { checkImage } = move.driver;
  if (checkImage === undefined) return;
  const check = (node: string): Promise<ImageCheck> =>
    checkImage(node).catch((error: unknown) => {
      const because = [`The image of ${node} could not be checked: ${errorMessage(error)}`];
      throw toFailure(switching, { reason: 'image-check-failed', because });
    });
  const to = await check(move.to);
  if (to.requirements.every(({ problem }) => problem === undefined)) return;
  const obstacle = findImageObstacle(move, { from: await check(move.from), to });
  if (obstacle !== null) throw toFailure(switching, obstacle);
}

function toFailure(
  { runner }: Switching,
  { reason, because }: Pick<SwitchoverRefusal, 'because' | 'reason'>,
): CommandFailed {
  const next = reason === 'not-supported' ? undefined : runner.hints.other('status');
  return CommandFailed.of(reason, 4, because, next);
}

function confirmTransfer(runner: Runner, { from, to }: Transfer, confirm: Confirm): Promise<boolean> {
  if (runner.checks?.given !== undefined)
    runner.say(cautionLine('Maintenance windows, alarms, hooks and approval do not apply to a switchover.'));
  return confirm(`Make ${to} the ${nameLeader(runner)} in place of ${from}? Writes pause meanwhile.`);
}

/** Transfers leadership, and returns the new leader once the members have confirmed it. */
async function transfer(switching: Switching, move: CheckedTransfer, lease: HeldLease): Promise<string> {
  const { runner } = switching;
  // A leader that is unhealthy already may be the reason for the switchover, which cannot be expected to repair it.
  const isLeaderUnhealthy = listUnhealthy(move.seen).length > 0;
  runner.say(`switching over from ${move.from} to ${move.to}`);
  const end = await requestTransfer(switching, move, lease);
  const report = await waitUntilHealthy(switching, isLeaderUnhealthy ? move.from : undefined);
  const failure = findFailure(runner, move, end, report);
  if (failure !== null) throw failure;
  if (isLeaderUnhealthy) runner.say(cautionLine(`${move.from} was unhealthy before, and may still be.`));
  return move.to;
}

/** Safety rule: the result is what the members report, because an acknowledged transfer may fail, and one that timed out may succeed. Pure. */
function findFailure(
  runner: Runner,
  { from, to }: Transfer,
  end: RequestEnd,
  { leader, problems }: LeaderReport,
): CommandFailed | null {
  const role = nameLeader(runner);
  const status = runner.hints.other('status');
  const state = leader === null ? `The ${role} is unknown` : `${leader} is the ${role}`;
  if (problems.length > 0) {
    const because = [`${state}, and the cluster has not become healthy again.`, ...problems];
    return CommandFailed.of('member-unhealthy', 3, because, status);
  }
  if (leader === to) return null;
  if (leader !== from || end.kind === 'moved') {
    const because = `${state}, not ${to}: the service has chosen it during or after the transfer.`;
    return CommandFailed.of('not-converged', 3, because, status);
  }
  if (end.kind === 'refused')
    return CommandFailed.of('call-refused', 4, `The service refused the switchover: ${end.because}`, status);
  const because = [
    `${from} is still the ${role} after the deadline: ${end.because}`,
    'A request whose response was lost may still take effect.',
  ];
  return CommandFailed.of('deadline-exceeded', 3, because, runner.hints.other('switchover', to));
}

function reportLeader(runner: Runner, previous: string, leader: string): LeaderChange {
  runner.say(
    previous === leader
      ? `nothing to do: ${leader} already leads`
      : `done: ${leader} is the ${nameLeader(runner)}`,
  );
  return { previousLeader: previous, leader };
}

function nameLeader({ roleNames }: Runner): string {
  return roleNames?.leader ?? 'leader';
}
