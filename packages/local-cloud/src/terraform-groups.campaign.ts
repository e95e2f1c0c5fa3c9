import {
  AutoScalingClient,
  DescribeAutoScalingGroupsCommand,
  DescribeLaunchConfigurationsCommand,
  EnterStandbyCommand,
  SuspendProcessesCommand,
  TerminateInstanceInAutoScalingGroupCommand,
} from '@aws-sdk/client-auto-scaling';
import { DescribeLaunchTemplateVersionsCommand, EC2Client } from '@aws-sdk/client-ec2';
import { expect, test } from 'vitest';
import { baseImageId, olderBaseImageId } from './base-image.js';
import { groupConfiguration } from './testing/terraform-group-configuration.js';
import { createFixture, inMemory } from './testing/terraform-fixture.js';

test(
  'Terraform creates groups with hooks, updates them while an instance is in standby, and destroys them',
  { timeout: 900_000 },
  async () => {
    await using fixture = await createFixture(inMemory, () => groupConfiguration);
    const { cloud, done } = fixture;
    const { endpoint, region, credentials } = cloud;
    const scaling = new AutoScalingClient({ endpoint, region, credentials });
    const named = { AutoScalingGroupName: 'template' };
    const describe = async (name: string) => {
      const answer = await scaling.send(
        new DescribeAutoScalingGroupsCommand({ AutoScalingGroupNames: [name] }),
      );
      return answer.AutoScalingGroups?.[0];
    };
    const states = async () => (await describe('template'))?.Instances?.map((one) => one.LifecycleState);
    const configurations = async () =>
      (await scaling.send(new DescribeLaunchConfigurationsCommand({}))).LaunchConfigurations ?? [];

    await done('init', '-input=false');
    await done('apply', '-auto-approve', '-input=false', `-var=image=${olderBaseImageId}`);
    await done('plan', '-detailed-exitcode', '-input=false', `-var=image=${olderBaseImageId}`);

    const InstanceId = (await describe('template'))?.Instances?.[0]?.InstanceId ?? '';
    const noDecrement = { ShouldDecrementDesiredCapacity: false };
    await scaling.send(new EnterStandbyCommand({ ...named, InstanceIds: [InstanceId], ...noDecrement }));
    await expect.poll(states, { timeout: 30_000 }).toEqual(['Standby', 'InService']);
    await scaling.send(new SuspendProcessesCommand(named));

    await done('apply', '-auto-approve', '-input=false', `-var=image=${baseImageId}`);
    await done('plan', '-detailed-exitcode', '-input=false', `-var=image=${baseImageId}`);
    expect(await describe('template')).toMatchObject({
      LaunchTemplate: { Version: '2' },
      SuspendedProcesses: [],
    });
    expect(await states()).toEqual(['Standby', 'InService']);
    const LaunchTemplateId = (await describe('template'))?.LaunchTemplate?.LaunchTemplateId;
    const { LaunchTemplateVersions } = await new EC2Client({ endpoint, region, credentials }).send(
      new DescribeLaunchTemplateVersionsCommand({ LaunchTemplateId, Versions: ['$Default'] }),
    );
    expect(LaunchTemplateVersions).toMatchObject([{ VersionNumber: 2 }]);
    const { LaunchConfigurationName } = (await describe('configuration')) ?? {};
    expect(await configurations()).toMatchObject([{ LaunchConfigurationName, ImageId: baseImageId }]);

    // Terraform empties a group by setting its sizes to zero, which leaves an instance in standby running.
    await scaling.send(new TerminateInstanceInAutoScalingGroupCommand({ InstanceId, ...noDecrement }));
    await done('destroy', '-auto-approve', '-input=false', `-var=image=${baseImageId}`);
    expect([cloud.machines(), await configurations(), cloud.failures()]).toEqual([[], [], []]);
  },
);
