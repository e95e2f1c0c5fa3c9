import { describeDowntime, type Downtime, type ObservedService } from '@moult/rolling-upgrade/internal';
import { CommandFailed } from '@moult/service';
import type { NextStep } from '@moult/service/internal';
import type { RolloutRequest } from './managed-cluster.js';

/** The names that the operator has accepted. A rollback stops the same members as the run before it, and inherits that run's names. Pure. */
export function listAcceptedDowntime({
  intent,
  last,
  acceptedDowntime = [],
}: RolloutRequest): readonly string[] {
  const inherited = intent === 'rollback' ? (last.progress.plan?.acceptedDowntime ?? []) : [];
  return [...new Set([...inherited, ...acceptedDowntime])].toSorted();
}

/**
 * Safety rule: a change that would halt half-way at data without a spare copy is refused before it begins.
 * @throws {CommandFailed} (4) unless every item is accepted.
 */
export function refuseDowntime(items: readonly Downtime[], accepted: readonly string[]): void {
  const open = items.filter(({ name }) => !accepted.includes(name));
  if (open.length === 0) return;
  const names = items.map(({ name }) => name).toSorted();
  throw CommandFailed.of('downtime-not-accepted', 4, [
    `This data would be unavailable while a node is stopped: ${describeDowntime(open)}.`,
    `Give it more copies, or add --accept-downtime ${names.join(',')} to the command.`,
  ]);
}

/**
 * Safety rule: a failed query is no evidence that all data has a spare copy. It does not refuse a rollback, or a plan for a cluster with an
 * unhealthy member, which may be the cause.
 * @throws {CommandFailed} (4) if the downtime of one of the `stopped` nodes is unknown.
 */
export function refuseUnknownDowntime(
  { members }: Pick<ObservedService, 'members'>,
  stopped: readonly string[],
  intent: RolloutRequest['intent'],
  next?: NextStep,
): void {
  const isHealthy = members.every(({ answer }) => answer.kind === 'answered' && answer.healthy);
  if (intent === 'rollback' || !isHealthy) return;
  const reasons = members.flatMap(({ node, answer }) =>
    stopped.includes(node) && answer.kind === 'answered' && answer.whyDowntimeUnknown !== undefined
      ? `${node}: ${answer.whyDowntimeUnknown}`
      : [],
  );
  if (reasons.length === 0) return;
  throw CommandFailed.of(
    'downtime-unknown',
    4,
    ['It is unknown which data would be unavailable while a node is stopped.', ...reasons],
    next,
  );
}
