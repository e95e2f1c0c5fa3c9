import { type GroupSurvey, GroupSuspension, type ScalingGroupState } from '@moult/aws/internal';
import { shellWord } from '../messages/shell-word.js';
import type { Account } from './cluster/account.js';
import type { AdoptedCluster } from './cluster/record.js';
import type { Finding } from './survey/finding.js';
import { formatAwsCommand } from '../messages/aws-command.js';

type Nodes = Pick<AdoptedCluster, 'nodes'>;

/** The names of the nodes' Auto Scaling groups. Pure. */
export function groupsOf({ nodes }: Nodes): readonly string[] {
  return [...new Set(nodes.flatMap(({ group }) => group ?? []))];
}

/** Finds the states of the nodes' Auto Scaling groups in which suspending processes would not protect the nodes. */
export async function findGroupBlockers(
  { cloud, region, say }: Pick<Account, 'cloud' | 'region' | 'say'>,
  cluster: Nodes,
): Promise<readonly Finding[]> {
  if (groupsOf(cluster).length === 0) return [];
  using client = new GroupSuspension(cloud.client);
  const findings: Finding[] = [];
  for (const group of await client.describe(groupsOf(cluster))) {
    findings.push(...otherInstances(group, cluster, region), ...leavingNodes(group, cluster, region));
    const refresh = await client.instanceRefresh(group.name);
    if (refresh === 'running') findings.push(refreshRunning(group.name, region));
    if (refresh === 'unknown')
      say(
        `not checked: whether ${group.name} has a running instance refresh; allow autoscaling:DescribeInstanceRefreshes`,
      );
  }
  return findings;
}

/**
 * Refuses an Auto Scaling group that also has instances outside this cluster. Another cluster's run could resume the group too early, and
 * any other instance would lose its automatic replacement.
 */
function otherInstances(
  { name, instances }: ScalingGroupState,
  { nodes }: Nodes,
  region: string,
): readonly Finding[] {
  const others = instances
    .filter(
      ({ id, lifecycle }) =>
        !lifecycle.startsWith('Terminat') && !nodes.some(({ instance }) => instance === id),
    )
    .map(({ id }) => id);
  if (others.length === 0) return [];
  return [
    {
      kind: 'refused',
      reason: 'shared-scaling-group',
      says: `the Auto Scaling group ${name} also has instances that are not nodes of this cluster: ${others.join(', ')}.`,
      next: `If they are members, adopt the cluster again with them. Otherwise detach them, which leaves them running: ${formatAwsCommand(region, `autoscaling detach-instances --auto-scaling-group-name ${shellWord(name)} --should-decrement-desired-capacity --instance-ids ${others.join(' ')}`)}`,
    },
  ];
}

/**
 * Refuses nodes that their Auto Scaling group may terminate. Suspending `Terminate` protects only instances that are in service, and an
 * unhealthy one is replaced when the group resumes:
 * https://docs.aws.amazon.com/autoscaling/ec2/userguide/suspend-resume-considerations.html. Instances on standby are safe.
 */
function leavingNodes(
  { name, instances }: ScalingGroupState,
  { nodes }: Nodes,
  region: string,
): readonly Finding[] {
  return instances.flatMap(({ id, lifecycle, healthy }): readonly Finding[] => {
    const node = nodes.find(({ instance }) => instance === id)?.name;
    if (node === undefined || (healthy && ['InService', 'Standby'].includes(lifecycle))) return [];
    const says = `the Auto Scaling group ${name} lists ${id} as ${healthy ? lifecycle : 'Unhealthy'}, and may terminate it.`;
    const next = healthy ? 'Wait until it is InService.' : `If it works: ${markHealthyCommand(id, region)}`;
    return [{ kind: 'refused', reason: 'member-unhealthy', node, says, next }];
  });
}

/** The AWS CLI command that marks an instance as healthy in its Auto Scaling group. Pure. */
export function markHealthyCommand(instance: string, region: string): string {
  return formatAwsCommand(
    region,
    `autoscaling set-instance-health --health-status Healthy --instance-id ${instance}`,
  );
}

/**
 * The blocker for a running instance refresh. Suspending the group only delays the refresh, which would then replace the nodes without
 * their data.
 */
function refreshRunning(name: string, region: string): Finding {
  return {
    kind: 'refused',
    reason: 'account-not-ready',
    says: `an instance refresh of the Auto Scaling group ${name} is running, and would replace the nodes.`,
    next: formatCancellation(name, region),
  };
}

/** The reason, if there is one, why an instance refresh rules out the strategy `group`. A denied call is no evidence that none runs. Pure. */
export function describeRefresh(
  name: string,
  refresh: GroupSurvey['refresh'],
  region: string,
): readonly string[] {
  if (refresh === 'none') return [];
  return refresh === 'unknown'
    ? [
        `it is unknown whether ${name} has a running instance refresh: allow autoscaling:DescribeInstanceRefreshes`,
      ]
    : [
        `an instance refresh of ${name} is running, and knows nothing of the quorum: remove instance_refresh from its Terraform, and run ${formatCancellation(name, region)}`,
      ];
}

function formatCancellation(name: string, region: string): string {
  return formatAwsCommand(
    region,
    `autoscaling cancel-instance-refresh --auto-scaling-group-name ${shellWord(name)}`,
  );
}
