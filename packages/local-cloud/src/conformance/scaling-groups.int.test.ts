import {
  CreateLaunchConfigurationCommand,
  DeleteLaunchConfigurationCommand,
  DescribeLaunchConfigurationsCommand,
  ExitStandbyCommand,
} from '@aws-sdk/client-auto-scaling';
import { CreateLaunchTemplateVersionCommand } from '@aws-sdk/client-ec2';
import { expect } from 'vitest';
import { type Place, waitForState } from './place.js';
import { nameAfterRun } from './remove-groups.js';
import { row } from './row.js';
import { createGroup, createTemplate, scalingGuide } from './scaling-group.js';
import type { Target } from './target.js';
import { usePlace } from './use-place.js';
import { catchRefusal, eventually } from './wait.js';

let target: Target;
let place: Place;
let LaunchTemplateId: string;
usePlace(56, {
  begin: async (fixture) => {
    ({ target, place } = fixture);
    LaunchTemplateId = await createTemplate(target, place);
  },
});

const inOneZone = () => ({ LaunchTemplate: { LaunchTemplateId }, VPCZoneIdentifier: place.subnetId });
const bothZones = () => ({ VPCZoneIdentifier: `${place.subnetId},${place.otherSubnetId}` });

row(
  'a full group replaces an instance in standby in its zone, from the latest template, once Launch is resumed',
  { doc: scalingGuide('as-enter-exit-standby') },
  async () => {
    await using group = await createGroup(target, 'standby', {
      LaunchTemplate: { LaunchTemplateId, Version: '$Latest' },
      ...bothZones(),
      MinSize: 2,
      MaxSize: 2,
    });
    const [kept, old] = await group.waitFor('InService', 'InService');
    const LaunchTemplateData = { InstanceType: 't3.micro' } as const;
    await target.ec2.send(
      new CreateLaunchTemplateVersionCommand({ LaunchTemplateId, SourceVersion: '1', LaunchTemplateData }),
    );
    await group.suspend('Launch', 'Terminate');
    await group.enterStandby(old);
    await group.waitFor('Standby', 'InService');
    expect(await catchRefusal(group.enterStandby(old))).toBe('ValidationError');
    await group.resume('Launch');
    const [standby, ...inService] = await group.waitFor('Standby', 'InService', 'InService');
    const successor = inService.find(({ InstanceId }) => InstanceId !== kept?.InstanceId);
    expect(standby).toMatchObject({ InstanceId: old?.InstanceId, LaunchTemplate: { Version: '1' } });
    expect(successor).toMatchObject({
      AvailabilityZone: old?.AvailabilityZone,
      LaunchTemplate: { LaunchTemplateId, Version: '2' },
    });
    const { Tags = [] } = await waitForState(target, successor?.InstanceId ?? '', 'running');
    expect(Object.fromEntries(Tags.map(({ Key, Value }) => [Key, Value]))).toMatchObject({
      'aws:autoscaling:groupName': group.named.AutoScalingGroupName,
      'aws:ec2launchtemplate:id': LaunchTemplateId,
      'aws:ec2launchtemplate:version': '2',
    });
    // Terminate is still suspended, which protects only instances in service.
    await group.terminate(old);
    expect(await group.waitFor('InService', 'InService')).toEqual(expect.arrayContaining(inService));
    expect((await group.describe())?.DesiredCapacity).toBe(2);
  },
);

row(
  'leaving standby raises the desired capacity, and needs Launch and room below the maximum size',
  { doc: scalingGuide('understand-how-suspending-processes-affects-other-processes') },
  async () => {
    await using group = await createGroup(target, 'return', inOneZone());
    const [instance] = await group.waitFor('InService');
    const InstanceIds = [instance?.InstanceId ?? ''];
    const exit = () =>
      catchRefusal(target.scaling.send(new ExitStandbyCommand({ ...group.named, InstanceIds })));
    await group.suspend('Launch');
    await group.enterStandby(instance);
    await group.waitFor('Standby');
    await group.update({ MinSize: 0, DesiredCapacity: 0 });
    expect(await exit()).toBe('ValidationError');
    await group.update({ MaxSize: 0 });
    await group.resume('Launch');
    expect(await exit()).toBe('ValidationError');
    await group.update({ MaxSize: 1 });
    expect(await exit()).toBe('no error');
    expect(await group.waitFor('InService')).toEqual([instance]);
    expect((await group.describe())?.DesiredCapacity).toBe(1);
  },
);

row(
  'an instance that is terminated through its group is replaced, and a decrement respects the minimum size',
  {
    doc: 'https://docs.aws.amazon.com/autoscaling/ec2/APIReference/API_TerminateInstanceInAutoScalingGroup.html',
  },
  async () => {
    await using group = await createGroup(target, 'terminate', inOneZone());
    const [old] = await group.waitFor('InService');
    expect(await catchRefusal(group.terminate(old, true))).toBe('ValidationError');
    await group.terminate(old);
    await waitForState(target, old?.InstanceId ?? '', 'terminated');
    const [successor] = await group.waitFor('InService');
    expect(successor?.InstanceId).not.toBe(old?.InstanceId);
    expect(await catchRefusal(group.terminate(old))).toBe('ValidationError');
    await group.update({ MinSize: 0 });
    await group.terminate(successor, true);
    await group.waitFor();
    expect((await group.describe())?.DesiredCapacity).toBe(0);
  },
);

row(
  'a group launches from its launch configuration, which cannot be deleted while the group uses it',
  { doc: scalingGuide('launch-configurations') },
  async () => {
    const named = { LaunchConfigurationName: nameAfterRun('configuration') };
    const settings = {
      ...named,
      ImageId: target.imageId,
      InstanceType: 't3.micro',
      KeyName: place.keyName,
      SecurityGroups: [place.groupId],
      AssociatePublicIpAddress: false,
      BlockDeviceMappings: [{ DeviceName: '/dev/sdf', Ebs: { VolumeSize: 1, DeleteOnTermination: true } }],
    };
    await target.scaling.send(new CreateLaunchConfigurationCommand(settings));
    const { LaunchConfigurations } = await target.scaling.send(
      new DescribeLaunchConfigurationsCommand({ LaunchConfigurationNames: [named.LaunchConfigurationName] }),
    );
    expect(LaunchConfigurations).toMatchObject([settings]);
    await using group = await createGroup(target, 'configured', {
      ...named,
      VPCZoneIdentifier: place.subnetId,
    });
    const [member] = await group.waitFor('InService');
    expect(member).toMatchObject(named);
    const instance = await waitForState(target, member?.InstanceId ?? '', 'running');
    expect(instance).toMatchObject({
      InstanceType: 't3.micro',
      KeyName: place.keyName,
      SecurityGroups: [{ GroupId: place.groupId }],
    });
    expect([instance.PublicIpAddress, instance.BlockDeviceMappings?.length]).toEqual([undefined, 2]);
    const remove = () => catchRefusal(target.scaling.send(new DeleteLaunchConfigurationCommand(named)));
    expect(await remove()).toBe('ResourceInUseFault');
    await group.update(inOneZone());
    expect(await remove()).toBe('no error');
    expect((await group.waitFor('InService'))[0]).not.toHaveProperty('LaunchConfigurationName');
  },
);

row(
  'rebalancing exceeds the maximum size, because it launches before it terminates',
  { doc: scalingGuide('auto-scaling-benefits') },
  async () => {
    await using group = await createGroup(target, 'rebalance', { ...inOneZone(), MinSize: 2, MaxSize: 2 });
    await group.waitFor('InService', 'InService');
    await group.update(bothZones());
    const [termination, launch] = await eventually('a termination', async () => {
      const activities = await group.activities();
      return activities[0]?.Description?.startsWith('Terminating') === true ? activities : undefined;
    });
    expect(launch).toMatchObject({ StatusCode: 'Successful' });
    expect(Number(termination?.StartTime)).toBeGreaterThanOrEqual(Number(launch?.EndTime));
    const instances = await group.waitFor('InService', 'InService');
    expect(new Set(instances.map(({ AvailabilityZone }) => AvailabilityZone)).size).toBe(2);
  },
);
