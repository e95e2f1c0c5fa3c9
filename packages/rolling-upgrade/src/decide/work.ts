import { subjectOf } from '../journal/progress.js';
import { answerOf, leaderIndexOf } from '../model/health.js';
import type { MemberWork } from '../model/observation.js';
import type { Move } from '../plan/plan.js';
import { toSuccessorSite } from './group-site.js';
import { guestOf, movesOf, type NodeSite, nodeSite, type Situation } from './site.js';

/** A rebuild advances in steps of this many MiB, so that a growing log file does not count as progress. */
const stepMiB = 64;

/**
 * The work whose progress restarts the deadlines. Safety rule: there is none while a member that the run has stopped does not answer, so its
 * downtime stays bounded. A new or rebuilt member is exempt, because it has no data to serve until its copy is complete.
 */
export function findWork(situation: Situation): readonly MemberWork[] {
  const { plan, progress, observation } = situation;
  const out = movesOf(situation).filter(({ node }) => subjectOf(progress, node).stage === 'out');
  const isLive = (node: string): boolean =>
    answerOf(observation, node, plan.settings.freshMs) !== null ||
    out.some((move) => move.node === node && copiesData(move));
  if (progress.phase.kind === 'aborting' || !out.every(({ node }) => isLive(node))) return [];
  const proving = out
    .filter(({ node }) => ['promote-member', 'prove'].some((step) => step in subjectOf(progress, node).steps))
    .map((move) => toSuccessorSite(nodeSite(situation, move)));
  return [
    ...(observation.service.work ?? []).filter(({ node }) => isLive(node)),
    ...proving.flatMap(measureCopy),
    ...proving.flatMap(measureCatchUp),
  ];
}

function copiesData({ rebuild, change }: Move): boolean {
  return rebuild === true || change === 'join';
}

/** Measures a copy by its volume, because most services answer no query while they copy the data. */
function measureCopy(here: NodeSite): readonly MemberWork[] {
  const disk = guestOf(here)?.disks?.data;
  if (!(copiesData(here.move) || here.plan.strategy === 'group') || disk === undefined) return [];
  const done = Math.floor((disk.bytes - disk.freeBytes) / 2 ** 20 / stepMiB);
  return [{ node: here.node.name, task: 'copy', done, says: `${String(done * stepMiB)} MiB on its volume` }];
}

/** Measures the lag and not the position, because a member that is slower than the writes never catches up. */
function measureCatchUp({
  plan: { nodes, settings },
  observation,
  node: { name: member },
}: NodeSite): readonly MemberWork[] {
  const positionOf = (node: string): number | undefined =>
    answerOf(observation, node, settings.freshMs)?.appliedIndex;
  const standard =
    leaderIndexOf(observation, settings.freshMs) ??
    Math.max(...nodes.map(({ name }) => positionOf(name) ?? 0));
  const lag = standard - (positionOf(member) ?? Infinity);
  return lag > settings.maxLag ? [{ node: member, task: 'catch up', done: -lag, says: 'catching up' }] : [];
}
