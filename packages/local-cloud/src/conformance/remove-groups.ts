import {
  type AutoScalingClient,
  DeleteAutoScalingGroupCommand,
  DeleteLaunchConfigurationCommand,
  DescribeAutoScalingGroupsCommand,
  paginateDescribeAutoScalingGroups,
  paginateDescribeLaunchConfigurations,
} from '@aws-sdk/client-auto-scaling';
import { run } from './ledger.js';
import { eventually } from './wait.js';

/** Names an Auto Scaling group or a launch configuration after this run, because launch configurations cannot be tagged. */
export function nameAfterRun(label: string): string {
  return `conformance-${label}@${run}`;
}

function runOf(name: string): string {
  return /^conformance-[\w-]+@(.+)$/.exec(name)?.[1] ?? '';
}

/** Deletes an Auto Scaling group with its instances, and waits until it is gone. */
export async function removeGroup(client: AutoScalingClient, name: string): Promise<void> {
  await client.send(new DeleteAutoScalingGroupCommand({ AutoScalingGroupName: name, ForceDelete: true }));
  await eventually(`${name} deleted`, async () => {
    const answer = await client.send(new DescribeAutoScalingGroupsCommand({ AutoScalingGroupNames: [name] }));
    return answer.AutoScalingGroups?.[0] === undefined ? true : undefined;
  });
}

/** Removes the groups and launch configurations of finished runs, and returns the name of the run of each. */
export async function removeGroupsOfRuns(
  client: AutoScalingClient,
  isLeft: (run: string) => boolean,
): Promise<readonly string[]> {
  const isLeftOver = (name: string): boolean => isLeft(runOf(name));
  const groups: string[] = [];
  for await (const { AutoScalingGroups = [] } of paginateDescribeAutoScalingGroups({ client }, {}))
    groups.push(...AutoScalingGroups.flatMap((one) => one.AutoScalingGroupName ?? []).filter(isLeftOver));
  for (const name of groups) await removeGroup(client, name);
  const configurations: string[] = [];
  for await (const { LaunchConfigurations = [] } of paginateDescribeLaunchConfigurations({ client }, {}))
    configurations.push(
      ...LaunchConfigurations.flatMap((one) => one.LaunchConfigurationName ?? []).filter(isLeftOver),
    );
  for (const LaunchConfigurationName of configurations)
    await client.send(new DeleteLaunchConfigurationCommand({ LaunchConfigurationName }));
  return [...groups, ...configurations].map(runOf);
}
