import { setTimeout as sleep } from 'node:timers/promises';
import {
  GroupSuspension,
  processesToSuspend,
  removeObject,
  type ScalingGroupState,
  type SuspendedGroup,
} from '@moult/aws/internal';
import { errorMessage, type Guests, isLeaving, type RunEnd } from '@moult/rolling-upgrade/internal';
import { CommandFailed } from '@moult/service';
import { shellWord } from '../messages/shell-word.js';
import type { Account } from './cluster/account.js';
import type { AdoptedCluster } from './cluster/record.js';
import { describeRefresh, groupsOf, markHealthyCommand } from './group-blockers.js';
import { formatAwsCommand } from '../messages/aws-command.js';
import { merged, noteAt, readNote, writeNote } from './suspension-note.js';

/**
 * The shortest and longest wait (s) for nodes to pass load balancer health checks. By default a target needs five checks, 30 s apart. The
 * maximum exists because some Auto Scaling groups have a grace period of days.
 */
const recovery = { least: 300, most: 900 };

/**
 * How long to wait (s) after resuming health checks, so that Auto Scaling can mark a node unhealthy while it still cannot replace it. AWS
 * documents no interval for its checks.
 */
const verdictSeconds = 120;

/** Waits for so many milliseconds. Rejects once the signal is aborted. */
type Pause = (ms: number, signal: AbortSignal) => Promise<void>;

/**
 * Suspends the Auto Scaling processes that would replace a rebooting node. They are recorded first, so that after a kill the next command resumes
 * exactly those, and none that the owner suspended.
 */
export async function suspendGroups(
  account: Account,
  cluster: AdoptedCluster,
  wanted?: readonly string[],
): Promise<void> {
  const names = groupsOf(cluster);
  if (names.length === 0) return;
  using client = new GroupSuspension(account.cloud.client);
  const noted = await readNote(account, cluster);
  const active = processesToSuspend(await client.describe(names), wanted);
  const { holder } = account;
  const all = merged(noted, active).map((group) => ({ ...group, holder }));
  if (active.length > 0 || noted.some((group) => group.holder !== holder))
    await writeNote(account, cluster, all);
  await client.hold(active);
  // A run that replaces members resumes and suspends one process at a time, which is routine.
  for (const { name, processes } of active.filter((one) => wanted === undefined || one.processes.length > 1))
    account.say(`Auto Scaling group ${name}: ${processes.join(', ')} suspended until the run ends`);
}

/** Suspends the groups again before a member is stopped, because `terraform apply` resumes every process that its configuration does not list. */
export function suspendingBeforeStop(guests: Guests, account: Account, cluster: AdoptedCluster): Guests {
  return {
    ...guests,
    stopService: async (effect, call) => {
      try {
        await suspendGroups(account, cluster);
      } catch (error) {
        return { kind: 'again', because: errorMessage(error) };
      }
      return guests.stopService(effect, call);
    },
  };
}

/** The work of {@link withGroupsSuspended}. */
interface SuspendedWork<End> {
  readonly work: () => Promise<End>;
  readonly isOver: (end: End) => Promise<boolean> | boolean;
  /** The processes to suspend. Default: those that would replace a rebooting node. */
  readonly wanted?: readonly string[];
}

/**
 * Runs work that stops nodes while Auto Scaling is suspended, and resumes it once all nodes are back. If an abort leaves a node out of service, the run
 * that recovers it resumes Auto Scaling.
 */
export async function withGroupsSuspended<End>(
  account: Account,
  cluster: AdoptedCluster,
  { work, isOver, wanted }: SuspendedWork<End>,
): Promise<End> {
  await suspendGroups(account, cluster, wanted);
  let isResumed = false;
  try {
    const end = await work();
    if (!(await isOver(end))) return end;
    await resumeGroups(account, cluster);
    isResumed = true;
    return end;
  } finally {
    const names = groupsOf(cluster).join(', ');
    if (!isResumed && names !== '') {
      account.say(`Auto Scaling stays suspended for ${names} until a run ends with all nodes in service`);
      // This must not hide the error that has ended the work.
      for (const line of await listHeldProcesses(account, cluster).catch(() => [])) account.say(line);
    }
  }
}

/** Whether all nodes are in service after a run. An aborted run lists only the nodes that it stopped itself, so the members' health is checked too. */
export async function areAllNodesBack(end: RunEnd, allHealthy: () => Promise<boolean>): Promise<boolean> {
  if (end.kind !== 'finished' || end.left.length > 0) return false;
  return end.outcome === 'done' || (await allHealthy());
}

/**
 * Resumes the Auto Scaling processes that Moult suspended, if any.
 * @throws {CommandFailed} (3) if a group would then terminate a node, (130) if the wait for a load balancer is interrupted.
 */
export async function resumeGroups(
  account: Account,
  cluster: AdoptedCluster,
  pause: Pause = (ms, signal) => sleep(ms, undefined, { signal }),
): Promise<void> {
  if (groupsOf(cluster).length === 0) return;
  const noted = await readNote(account, cluster);
  if (noted.length === 0) return;
  using client = new GroupSuspension(account.cloud.client);
  const names = noted.map(({ name }) => name);
  /** Waits, and returns false if another run has begun meanwhile. The Auto Scaling groups then stay suspended, and that run resumes them. */
  const wait = async (seconds: number, reason: string): Promise<boolean> => {
    account.say(`waiting ${String(seconds)} s ${reason}`);
    await pause(seconds * 1000, account.interrupts.first).catch(() => {
      const says = `Interrupted: Auto Scaling stays suspended for ${names.join(', ')}.`;
      throw CommandFailed.of('interrupted', 130, says, account.hints.again);
    });
    return (await readNote(account, cluster))[0]?.holder === noted[0]?.holder;
  };
  const balanced = (await client.describe(names)).filter(
    ({ name, checksTargets }) =>
      checksTargets && noted.some((one) => one.name === name && one.processes.includes('HealthCheck')),
  );
  if (balanced.length > 0) {
    if (!(await wait(recoverySeconds(balanced), 'for the load balancer to find the nodes healthy'))) return;
    await client.letGo(balanced.map(({ name }) => ({ name, processes: ['HealthCheck'] })));
    if (!(await wait(verdictSeconds, 'for the health checks of Auto Scaling'))) return;
  }
  const groups = await client.describe(names);
  refuseUnhealthy(groups, cluster, noted, account.region);
  await refuseUnsettled(client, groups, account.region);
  // Resumes only the groups that still exist, because one may have been deleted since it was suspended.
  await client.letGo(noted.filter(({ name }) => groups.some((group) => group.name === name)));
  await removeObject(account.clients.s3, noteAt(account, cluster));
  account.say(`Auto Scaling is resumed for ${names.join(', ')}`);
}

/**
 * Returns how long to wait for a load balancer: the groups' health check grace period, within limits. That period is the owner's estimate
 * of a node's boot time, but AWS does not apply it when processes resume:
 * https://docs.aws.amazon.com/autoscaling/ec2/userguide/health-check-grace-period.html. Pure.
 */
function recoverySeconds(groups: readonly ScalingGroupState[]): number {
  return Math.min(recovery.most, Math.max(recovery.least, ...groups.map(({ graceSeconds }) => graceSeconds)));
}

/** Safety rule: a group terminates every instance that is marked unhealthy as soon as it is resumed, which may be all nodes at once. */
function refuseUnhealthy(
  groups: readonly ScalingGroupState[],
  { nodes }: AdoptedCluster,
  noted: readonly SuspendedGroup[],
  region: string,
): void {
  const lines = noted.flatMap(({ name, processes }) => {
    const instances = groups.find((group) => group.name === name)?.instances ?? [];
    // The group's own listing counts, because a run may have replaced the recorded instances.
    const marked = instances
      .filter((one) => !one.healthy && !isLeaving(one))
      .map(({ id }) => ({ instance: id, name: nodes.find(({ instance }) => instance === id)?.name ?? id }));
    if (marked.length === 0) return [];
    return [
      `The Auto Scaling group ${name} stays suspended: it has marked ${marked.map((node) => node.name).join(', ')} as unhealthy, and would terminate them.`,
      'Fix their health checks, mark them as healthy, and run this command again:',
      ...marked.map(({ instance }) => `    ${markHealthyCommand(instance, region)}`),
      `To have them replaced instead: ${formatResumption({ name, processes }, region)}`,
    ];
  });
  if (lines.length > 0) throw CommandFailed.of('member-unhealthy', 3, lines);
}

/** Safety rule: a resumed group corrects its size and continues an instance refresh at once, without regard for the quorum. */
async function refuseUnsettled(
  client: GroupSuspension,
  groups: readonly ScalingGroupState[],
  region: string,
): Promise<void> {
  const reasons: string[] = [];
  for (const { name, surplus } of groups) {
    if (surplus > 0)
      reasons.push(
        `${name} has more instances than its desired capacity, and would terminate any of them: raise its capacity, or remove a member and its instance`,
      );
    if ((await client.instanceRefresh(name)) === 'running')
      reasons.push(...describeRefresh(name, 'running', region));
  }
  const lines = reasons.map((reason) => `Auto Scaling stays suspended, because ${reason}`);
  if (lines.length > 0)
    throw CommandFailed.of('account-not-ready', 3, [
      ...lines,
      'The next upgrade or restart then resumes it.',
    ]);
}

/** The AWS CLI command that resumes processes of a group. Pure. */
export function formatResumption({ name, processes }: SuspendedGroup, region: string): string {
  return formatAwsCommand(
    region,
    `autoscaling resume-processes --auto-scaling-group-name ${shellWord(name)} --scaling-processes ${processes.join(' ')}`,
  );
}

/** The status line about suspended Auto Scaling groups; empty if there are none. */
export async function describeSuspension(
  account: Account,
  cluster: AdoptedCluster,
): Promise<readonly string[]> {
  if (groupsOf(cluster).length === 0) return [];
  const names = (await readNote(account, cluster)).map(({ name }) => name);
  if (names.length === 0) return [];
  return [`Auto Scaling is suspended for ${names.join(', ')}, until a run ends with all nodes in service`];
}

/** One line per group with the processes that Moult has suspended, and that still are. */
async function listHeldProcesses(account: Account, cluster: AdoptedCluster): Promise<readonly string[]> {
  using client = new GroupSuspension(account.cloud.client);
  const noted = await readNote(account, cluster);
  return (await client.describe(noted.map(({ name }) => name))).flatMap(({ name, suspended }) => {
    const held = noted
      .flatMap((one) => (one.name === name ? one.processes : []))
      .filter((one) => suspended.includes(one));
    const because = 'so that it neither launches nor terminates an instance by itself';
    return held.length === 0 ? [] : `  ${name}: ${held.toSorted().join(', ')}, ${because}`;
  });
}
