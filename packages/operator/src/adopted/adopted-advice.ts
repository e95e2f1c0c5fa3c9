import {
  awaitsStart,
  listProblems,
  type Observation,
  type ObservedInstance,
  type Plan,
  type Progress,
} from '@moult/rolling-upgrade/internal';
import type { CommandHints } from '../messages/command-hints.js';
import type { Differences, NodeAdvice, RepairAdvice } from '../rollout/managed-cluster.js';
import { findPlannedRequest, formatRequest } from './group/group-request.js';

/** The advice on the members of an adopted cluster. Pure. */
export function adviseOnAdopted(hints: CommandHints, progress: Progress, seen: Observation): NodeAdvice {
  // While a group's run is unfinished, a member may be joining or leaving, and only that run resolves either.
  const isInGroupRun = progress.plan?.strategy === 'group' && progress.phase.kind !== 'finished';
  const repair = isInGroupRun ? { out: [], problems: [] } : findRepair(hints, progress, seen);
  const differences = findDifferences(hints, progress);
  return { repair, ...(differences && { differences }) };
}

function findRepair(hints: CommandHints, progress: Progress, seen: Observation): RepairAdvice {
  const { plan, phase } = progress;
  const unhealthy = seen.service.members.flatMap((member) =>
    listProblems(member).length > 0 ? member.node : [],
  );
  const isOver = plan === null || phase.kind === 'finished';
  const left = phase.kind === 'finished' ? phase.left : [];
  const terminated = unhealthy.filter((node) => isGone(seen.cloud.instances, node));
  const broken = unhealthy.filter((node) => needsOwner(progress, seen, node));
  // A node that the run has left unverified needs that run's recovery even if it is healthy.
  const out = isOver
    ? [...new Set([...left, ...unhealthy])]
    : unhealthy.filter((node) => isSilent(seen, node) || !awaitsStart({ plan, progress }, node));
  if (terminated.length > 0)
    return { out, failed: terminated, ...adviseOnTerminated(hints, terminated, isOver) };
  const silentInstances = out.flatMap((node) =>
    isSilent(seen, node) ? (findInstance(seen, node)?.id ?? []) : [],
  );
  if (broken[0] === undefined)
    return { out, problems: [], ...(silentInstances.length > 0 && { silentInstances }) };
  return {
    out,
    problems: [
      `Decide how to repair ${broken.join(', ')}, because Moult replaces no instance of an adopted cluster.`,
      ...(isOver
        ? [`Once the cause is fixed, restart it with: ${hints.other('restart', broken.join(' ')).text}`]
        : []),
    ],
    next: hints.other('logs', `${broken[0]} --since 15m`),
    cure: 'in-place',
    comesFirst: true,
  };
}

/** A cluster can be adopted again only once its run has ended. */
function adviseOnTerminated(
  hints: CommandHints,
  nodes: readonly string[],
  isOver: boolean,
): Omit<RepairAdvice, 'out'> {
  const cause = `EC2 lists no living instance of ${nodes.join(', ')}, and Moult replaces no instance of an adopted cluster.`;
  if (!isOver) return { problems: [cause] };
  const decision = 'Decide how to replace it, and then adopt the cluster again.';
  return { problems: [`${cause} ${decision}`], next: hints.other('status'), comesFirst: true };
}

/** Whether a node's instance is terminated. EC2 lists it for only an hour after that, so one that is missing counts too. Pure. */
export function isGone(instances: readonly ObservedInstance[], node: string): boolean {
  return instances.every((one) => one.node !== node || ['shutting-down', 'terminated'].includes(one.state));
}

function findInstance({ cloud }: Observation, node: string): ObservedInstance | undefined {
  return cloud.instances.find((one) => one.node === node);
}

/** Whether only the cluster's owner can cure an unhealthy member, because neither the last run nor its rollback would. */
function needsOwner(progress: Progress, seen: Observation, node: string): boolean {
  const { plan, phase, subjects } = progress;
  if (plan === null || findInstance(seen, node)?.state !== 'running') return true;
  const stage = subjects[node]?.stage ?? 'before';
  if (stage === 'out') return hasFailedInRun({ plan, progress }, seen, node);
  const isAwaitingRepair = plan.moves.some((move) => move.node === node && move.place === 'unhealthy');
  return !(stage === 'before' && isAwaitingRepair && phase.kind !== 'finished');
}

/** Whether a node that the run has taken down has a failure that neither its start nor its old root volume would cure. */
function hasFailedInRun(
  run: { readonly plan: Plan; readonly progress: Progress },
  seen: Observation,
  node: string,
): boolean {
  const { phase, subjects } = run.progress;
  // The node may still be booting or starting, which a resumed run finds out.
  if (phase.kind !== 'halted' && phase.kind !== 'finished') return false;
  const isOnNewImage = run.plan.intent === 'upgrade' && subjects[node]?.root?.course === 'forth';
  return !isOnNewImage && (isSilent(seen, node) || !awaitsStart(run, node));
}

function isSilent(seen: Observation, node: string): boolean {
  const id = findInstance(seen, node)?.id;
  return !seen.guests.some(({ instance, answer }) => instance === id && answer.kind === 'answered');
}

/** The journal shows which nodes have the new root volume, because two images may have the same service version. */
function findDifferences(hints: CommandHints, { plan, phase, subjects }: Progress): Differences | undefined {
  if (plan === null || phase.kind !== 'finished' || phase.outcome !== 'aborted') return undefined;
  if (plan.strategy === 'restart') return undefined;
  const remaining = plan.moves
    .map(({ node }) => node)
    .filter((node) => subjects[node]?.stage !== 'proven' || subjects[node].root?.course === 'back');
  if (remaining.length === 0 || remaining.length === plan.nodes.length) return undefined;
  return {
    problems: [`The nodes differ: the aborted run has not changed ${remaining.join(', ')}.`],
    next: plan.intent === 'rollback' ? hints.other('rollback') : hints.other('upgrade', formatTarget(plan)),
  };
}

function formatTarget(plan: Plan): string {
  const request = findPlannedRequest(plan);
  return request === null
    ? `--image ${plan.image.id}`
    : `${formatRequest(request)} --service-version ${plan.serviceVersion}`;
}
