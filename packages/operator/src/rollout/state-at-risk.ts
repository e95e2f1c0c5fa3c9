import { isPlannedChange, type Plan, type StateAtRisk } from '@moult/rolling-upgrade/internal';
import { CommandFailed } from '@moult/service';

/** A message describes at most this many items. The option that accepts their loss names all. */
const maxShown = 20;

/**
 * The state that a plan would lose. Without a plan, it is what a later replacement of nodes would lose. A repair or a rollback must not be
 * delayed, so only the data that it discards or revives counts. Pure.
 */
export function selectLost(atRisk: readonly StateAtRisk[], plan: Plan | null): readonly StateAtRisk[] {
  const others = atRisk.filter((one) => !isRevival(one));
  return [
    ...selectDropped(others, plan),
    ...atRisk.filter((one) => isRevival(one) && isRevivedBy(one, plan)),
  ];
}

/** The names of the data whose deleted records may return, because the operator has accepted that. Pure. */
export function listAcceptedRevivals(
  atRisk: readonly StateAtRisk[],
  accepted: readonly string[] = [],
): readonly string[] {
  return listNames(atRisk.filter((one) => isRevival(one) && isAccepted(one, accepted)));
}

function isRevival({ lostBy }: StateAtRisk): boolean {
  return lostBy === 'absence' || lostBy === 'start';
}

/** A rebuilt member returns without its old data, so it revives nothing. Neither does a resize, in which no member returns. */
function isRevivedBy({ lostBy, onlyOn }: StateAtRisk, plan: Plan | null): boolean {
  if (plan === null) return true;
  if (plan.resize !== undefined) return false;
  const returning = plan.moves.filter(({ change, rebuild }) => change !== 'join' && rebuild !== true);
  if (lostBy === 'start') return returning.some(({ node }) => node === onlyOn);
  return (
    plan.intent !== 'rollback' && returning.some(({ place }) => place !== 'unhealthy' && place !== 'absent')
  );
}

function selectDropped(atRisk: readonly StateAtRisk[], plan: Plan | null): readonly StateAtRisk[] {
  const rebuilt = (plan?.moves ?? []).flatMap(({ node, rebuild }) => (rebuild === true ? node : []));
  const discarded = atRisk.filter(({ onlyOn }) => onlyOn !== undefined && rebuilt.includes(onlyOn));
  if (plan !== null && !isPlannedChange(plan)) return discarded;
  const converts = plan?.conversion !== undefined;
  if (plan?.moves.length === 0 && !converts) return [];
  return atRisk.filter(({ lostBy, onlyOn }) => onlyOn === undefined && (converts || lostBy !== 'conversion'));
}

/**
 * Safety rule: a planned change loses only the state that the operator has named.
 * @throws {CommandFailed} (4) if it would lose any other.
 */
export function refuseLoss(lost: readonly StateAtRisk[], accepted: readonly string[] = []): void {
  // A conversion does not drop such state, but halts at it, after every node has been replaced.
  const blocking = lost.filter(({ lostBy }) => lostBy === 'conversion').map(({ says }) => says);
  if (blocking.length > 0) throw CommandFailed.of('state-at-risk', 4, blocking);
  const open = lost.filter((one) => !isAccepted(one, accepted));
  if (open.length === 0) return;
  throw CommandFailed.of('state-at-risk', 4, [
    ...describeLosses(open),
    `To accept the loss instead, repeat the command with --accept-loss ${listNames(lost).join(',')}.`,
  ]);
}

/** The sentences about lost state, and its total if that is known. Pure. */
export function describeLosses(lost: readonly StateAtRisk[]): readonly string[] {
  const shown = lost.slice(0, maxShown).map(({ says }) => says);
  const omitted = lost.length > maxShown ? `, of which the first ${String(maxShown)} are listed` : '';
  const listed = lost.filter(({ isUnlisted }) => isUnlisted !== true);
  if (listed.length === 0) return shown;
  const bound = listed.length < lost.length ? 'at least ' : '';
  return [...shown, `Total: ${bound}${String(listed.length)}${omitted}.`];
}

/** Whether a run may move leadership although that loses the state of this name. Pure. */
export function mayLose(name: string, plan: Plan | undefined, accepted: readonly string[] = []): boolean {
  return isAccepted({ name }, accepted) || (plan !== undefined && !isPlannedChange(plan));
}

/** The sentence with which the journal records an accepted loss. Empty if none of the state at risk is accepted. Pure. */
export function describeAcceptedLoss(
  atRisk: readonly Pick<StateAtRisk, 'name' | 'onlyOn'>[],
  accepted: readonly string[] = [],
): readonly string[] {
  const names = listNames(atRisk.filter((one) => isAccepted(one, accepted)));
  return names.length === 0 ? [] : [`The loss of ${names.join(', ')} is accepted with --accept-loss.`];
}

/** The names of a node's data must match exactly, because two of them may differ only in case. Other state has names in lower case. */
function isAccepted(
  { name, onlyOn }: Pick<StateAtRisk, 'name' | 'onlyOn'>,
  accepted: readonly string[],
): boolean {
  return accepted.some((one) => one === name || (onlyOn === undefined && one.toLowerCase() === name));
}

function listNames(atRisk: readonly Pick<StateAtRisk, 'name'>[]): readonly string[] {
  return [...new Set(atRisk.map(({ name }) => name))];
}
