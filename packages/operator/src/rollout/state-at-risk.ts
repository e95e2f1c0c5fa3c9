import { isPlannedChange, type Plan, type StateAtRisk } from '@moult/rolling-upgrade';
import { CommandFailed } from '@moult/service';

/**
 * The state that a planned change would lose. Without a plan, it is what a later replacement of nodes would lose. A repair or a rollback
 * only warns, because it must not be delayed. Pure.
 */
export function selectLost(atRisk: readonly StateAtRisk[], plan: Plan | null): readonly StateAtRisk[] {
  if (plan !== null && !isPlannedChange(plan)) return [];
  const converts = plan?.conversion !== undefined;
  if (plan?.moves.length === 0 && !converts) return [];
  return atRisk.filter(({ lostBy }) => converts || lostBy !== 'conversion');
}

/**
 * Safety rule: a planned change loses only the state that the operator has named.
 * @throws {CommandFailed} (4) if it would lose any other.
 */
export function refuseLoss(lost: readonly StateAtRisk[], accepted: readonly string[] = []): void {
  // A conversion does not drop such state, but halts at it, after every node has been replaced.
  const blocking = lost.filter(({ lostBy }) => lostBy === 'conversion').map(({ says }) => says);
  if (blocking.length > 0) throw CommandFailed.of('state-at-risk', 4, blocking);
  const open = lost.filter(({ name }) => !accepted.includes(name));
  if (open.length === 0) return;
  throw CommandFailed.of('state-at-risk', 4, [
    ...open.map(({ says }) => says),
    `To accept the loss instead, repeat the command with --accept-loss ${listNames(lost).join(',')}.`,
  ]);
}

/** Whether a run may move leadership although that loses the state of this name. Pure. */
export function mayLose(name: string, plan: Plan | undefined, accepted: readonly string[] = []): boolean {
  return accepted.includes(name) || (plan !== undefined && !isPlannedChange(plan));
}

/** The sentence with which the journal records an accepted loss. Empty if none of the state at risk is accepted. Pure. */
export function describeAcceptedLoss(
  atRisk: readonly Pick<StateAtRisk, 'name'>[],
  accepted: readonly string[] = [],
): readonly string[] {
  const names = listNames(atRisk).filter((name) => accepted.includes(name));
  return names.length === 0 ? [] : [`The loss of ${names.join(', ')} is accepted with --accept-loss.`];
}

function listNames(atRisk: readonly Pick<StateAtRisk, 'name'>[]): readonly string[] {
  return [...new Set(atRisk.map(({ name }) => name))];
}
