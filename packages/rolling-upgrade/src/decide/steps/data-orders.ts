import type { Effect } from '../../journal/effect.js';
import { subjectOf } from '../../journal/progress.js';
import { answerOf, isHealthyVoter, leaderOf } from '../../model/health.js';
import { byId } from '../../model/index-of.js';
import type { DataStep } from '../../model/step-name.js';
import { listNodesWithoutVolume } from '../data-site.js';
import type { Site } from '../site.js';

/** A data conversion command for one member, with the list of members to process after it. */
type Order = Extract<Effect, { readonly kind: 'convert-data' }>;

/** The step's most recent conversion command; null before the first one. */
export function lastOrder(
  { progress, subject }: Pick<Site, 'progress' | 'subject'>,
  step: DataStep,
): Order | null {
  const state = subjectOf(progress, subject).steps[step];
  const effect = state === undefined || state.kind === 'started' ? null : state.effect;
  return effect?.kind === 'convert-data' ? effect : null;
}

/** The conversion command to send: the last one again if it has not succeeded, or else the next member's. Null once all members are done. */
function nextOrder(
  here: Site,
  {
    step,
    act,
    first,
  }: {
    readonly step: DataStep;
    readonly act: Order['act'];
    readonly first: (here: Site) => readonly string[];
  },
): Order | null {
  const last = lastOrder(here, step);
  if (last !== null && subjectOf(here.progress, here.subject).steps[step]?.kind !== 'acted')
    return { ...last, instance: instanceOf(here, last.node) ?? last.instance };
  const waiting = last?.then ?? first(here);
  return orderFor(here, act, waiting[0], waiting);
}

/** The next command to check a member's data, starting with the leader. */
export function orderToCheck(here: Site): Order | null {
  return nextOrder(here, { step: 'check-data', act: 'check', first: leaderFirst });
}

/**
 * The command that makes the leader convert its data. If the member that last received it is no longer the leader and all members are
 * healthy, that member has refused it, so it is sent to the new leader.
 */
export function orderToConvert(here: Site): Order | null {
  const [leader] = leaderFirst(here);
  const last = lastOrder(here, 'convert-data');
  const isWell = here.plan.nodes.every(({ name }) =>
    isHealthyVoter(here.observation, name, here.plan.settings.freshMs),
  );
  const hasRefused = last !== null && leader !== undefined && leader !== last.node && isWell;
  const instance = hasRefused ? instanceOf(here, leader) : null;
  if (hasRefused && instance !== null) return { ...last, node: leader, instance };
  return nextOrder(here, {
    step: 'convert-data',
    act: 'convert',
    first: (one) => leaderFirst(one).slice(0, 1),
  });
}

/**
 * The next command to restore the old data, starting with the leader. Writes are then unavailable until two members have that data, so those
 * that keep it follow, and a standby whose instance is lost or stopped goes last.
 */
export function orderToRestore(here: Site): Order | null {
  const step = 'restore-data';
  const left = listWaiting(here, step) ?? [];
  const isNext = (name: string, index: number): boolean =>
    mayRun(here, name) && (index === 0 || mayOvertake(here, name));
  const node = left.length < here.plan.nodes.length ? left.find(isNext) : undefined;
  return (
    orderFor(here, 'restore', node, left) ?? nextOrder(here, { step, act: 'restore', first: keepersFirst })
  );
}

/** The member whose turn it is to return to the old data, if its instance is lost or stopped. */
export function findLostInRollback(here: Site): string | undefined {
  const [next] = listWaiting(here, 'restore-data') ?? [];
  return next === undefined || mayRun(here, next) ? undefined : next;
}

/**
 * Whether a member may return to the old data before one that is lost. Safety rule: a member without that data stays on the new version
 * while no other can give it a copy, so that the rollback can still be undone.
 */
function mayOvertake(here: Site, name: string): boolean {
  const { plan, observation } = here;
  return (
    keepsOldData(here, name) ||
    plan.nodes.some(
      (node) => answerOf(observation, node.name, plan.settings.freshMs)?.version === plan.serviceVersion,
    )
  );
}

function keepsOldData({ plan, observation }: Site, name: string): boolean {
  return answerOf(observation, name, plan.settings.freshMs)?.keepsOtherData === true;
}

/** The leader, the members that keep the old data, and then the others. Empty while there is no leader. */
function keepersFirst(here: Site): readonly string[] {
  const all = leaderFirst(here);
  return [...new Set([...all.slice(0, 1), ...all.filter((name) => keepsOldData(here, name)), ...all])];
}

/**
 * The next command to copy the converted data. Safety rule: writes wait while only one member has that data, so a member that may be lost
 * must not delay one that still runs the old version.
 */
export function orderToCopy(here: Site): Order | null {
  const { plan, observation } = here;
  const lost = listNodesWithoutVolume(here);
  const waiting = listWaiting(here, 'copy-data');
  const left = (waiting ?? withoutCopy(here)).filter((name) => !lost.includes(name));
  const isOld = (name: string): boolean =>
    answerOf(observation, name, plan.settings.freshMs)?.version === plan.conversion?.from;
  const ranked = waiting === null ? [...left.filter(isOld), ...left] : left;
  return orderFor(here, 'copy', ranked.find((name) => mayRun(here, name)) ?? left[0], left);
}

/** The members that have not completed the step's command yet, starting with the one that has it. Null before the first command. */
function listWaiting(here: Site, step: DataStep): readonly string[] | null {
  const last = lastOrder(here, step);
  if (last === null) return null;
  const isAnswered = subjectOf(here.progress, here.subject).steps[step]?.kind === 'acted';
  return isAnswered ? last.then : [last.node, ...last.then];
}

/** The command for one of the waiting members. Null if there is no such member, or it has no instance. */
function orderFor(
  here: Site,
  act: Order['act'],
  node: string | undefined,
  waiting: readonly string[],
): Order | null {
  const instance = instanceOf(here, node ?? '');
  if (node === undefined || instance === null) return null;
  const then = waiting.filter((name) => name !== node);
  return { kind: 'convert-data', act, instance, node, version: here.plan.serviceVersion, then };
}

function mayRun(here: Site, name: string): boolean {
  const id = instanceOf(here, name);
  return (
    id !== null && here.observation.cloud.instances.every((one) => one.id !== id || one.state === 'running')
  );
}

/** The instance that a node's volume is attached to; null if there is none. */
export function instanceOf({ plan, observation }: Site, name: string): string | null {
  const volume = plan.nodes.find((node) => node.name === name)?.volume ?? '';
  const attachment = byId(observation.cloud.volumes).get(volume)?.attachment;
  return attachment?.kind === 'attached' ? attachment.instance : null;
}

/** All nodes, leader first. Empty while there is no leader. */
function leaderFirst({ plan, observation }: Site): readonly string[] {
  const leader = leaderOf(observation, plan.settings.freshMs);
  if (leader === null) return [];
  return [leader, ...plan.nodes.map(({ name }) => name).filter((name) => name !== leader)];
}

/**
 * The members that still need the converted data: all but the one that converted it or, if an earlier run did that, those on the old
 * version.
 */
function withoutCopy(here: Site): readonly string[] {
  const { plan, observation } = here;
  const done = lastOrder(here, 'convert-data')?.node;
  const names = plan.nodes.map(({ name }) => name);
  return done === undefined
    ? names.filter(
        (name) => answerOf(observation, name, plan.settings.freshMs)?.version !== plan.serviceVersion,
      )
    : names.filter((name) => name !== done);
}
