import { narrowToNode } from '../model/node-targets.js';
import type { KnownRoot } from '../model/roots.js';
import type { Move, Plan } from '../plan/plan.js';
import { hasPassed, type Progress, subjectOf } from './progress.js';

/** How many root volumes are remembered for a finished node: the current one, and the one to roll back to. */
const remembered = 2;

/**
 * The current and previous root volumes of each node, newest first, according to this run's journal and plan. Pass them to the next plan,
 * also after an abort. A node's image is determined from this record and the member's version, never from the image id that the cloud
 * reports. Pure.
 */
export function knownRoots(progress: Progress): readonly KnownRoot[] {
  const { plan } = progress;
  if (plan === null) return [];
  const all = [...plan.moves.flatMap((move) => rootsOf(progress, plan, move)), ...(plan.roots ?? [])];
  return [...Map.groupBy(all, ({ node }) => node)].flatMap(([node, roots]) => {
    const distinct = roots.filter(({ volume }, at) => roots.findIndex((one) => one.volume === volume) === at);
    // Keep every record of an unfinished node, because its old root volumes may still have to be deleted.
    const isDone = hasPassed(progress, node, 'retire-old');
    // The previous root volume of a node that was unhealthy may be faulty, so a rollback needs the ones before it.
    const wasUnhealthy =
      plan.intent === 'upgrade' &&
      plan.moves.some((move) => move.node === node && move.place === 'unhealthy');
    return isDone && !wasUnhealthy ? distinct.slice(0, remembered) : distinct;
  });
}

function rootsOf(progress: Progress, plan: Plan, { node, was }: Move): readonly KnownRoot[] {
  const { root } = subjectOf(progress, node);
  if (root === undefined || was === undefined) return [];
  const { course, old, snapshot, now, replaced } = root;
  const known = (volume: string, image: string | null): KnownRoot => ({
    node,
    volume,
    image,
    ...(was.member === undefined ? {} : { member: was.member }),
  });
  const { image: target } = narrowToNode(plan, plan.nodeTargets, node);
  const kept = snapshot === null ? {} : { snapshot };
  return [
    ...(now === null || now === old ? [] : [known(now, course === 'forth' ? target.id : was.image)]),
    ...(old === null ? [] : [{ ...known(old, was.image), ...kept }]),
    ...replaced.map((volume) => known(volume, null)),
  ];
}
