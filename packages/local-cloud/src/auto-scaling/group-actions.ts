import { randomUUID } from 'node:crypto';
import { z } from 'zod';
import { templateReference } from '../launch/request.js';
import { partitionOf } from '../model/partition.js';
import { type ScalingGroup, scalingProcesses } from '../model/scaling-group.js';
import { ApiError } from '../protocol/error.js';
import { flag, integer, name, oneOf, text } from '../protocol/params.js';
import { maintain } from './reconcile.js';
import { findGroup, invalid, memberList, type ScalingAction, scalingAction } from './request.js';
import { mergeSettings, sizesFrom } from './settings.js';
import { activityXml, groupXml } from './views.js';

const AutoScalingGroupName = name();
const size = integer(0, 1000);

const settings = {
  AutoScalingGroupName,
  LaunchTemplate: templateReference.optional(),
  VPCZoneIdentifier: text(5000).optional(),
  AvailabilityZones: memberList(name()),
  MinSize: size.optional(),
  MaxSize: size.optional(),
  DesiredCapacity: size.optional(),
  HealthCheckType: oneOf('EC2', 'ELB').optional(),
  HealthCheckGracePeriod: integer(0, 2 ** 31 - 1).optional(),
  // Accepted only because Terraform always sends this parameter.
  NewInstancesProtectedFromScaleIn: z
    .literal('false', 'The local cloud has no scale-in protection.')
    .optional(),
};

const tag = z.strictObject({
  ResourceId: text().optional(),
  ResourceType: text().optional(),
  Key: name(128),
  Value: text(256).optional(),
  PropagateAtLaunch: flag,
});

function setTag({ tags }: ScalingGroup, { Key, Value = '', PropagateAtLaunch }: z.output<typeof tag>): void {
  tags.set(Key, { value: Value, propagates: PropagateAtLaunch === true });
}

const processes = { AutoScalingGroupName, ScalingProcesses: memberList(oneOf(...scalingProcesses)) };

/** Returns the named scaling processes, or all of them if the request names none. */
function orAll<T>(named: readonly T[], all: readonly T[]): readonly T[] {
  return named.length === 0 ? all : named;
}

/** The Auto Scaling actions that apply to a whole group: https://docs.aws.amazon.com/autoscaling/ec2/APIReference/API_Operations.html */
export const groupActions: Readonly<Record<string, ScalingAction>> = {
  CreateAutoScalingGroup: scalingAction({ ...settings, Tags: memberList(tag) }, async (context, params) => {
    const { store, region, accountId, clock } = context;
    const { AutoScalingGroupName: groupName } = params;
    const scope = `arn:${partitionOf(region).partition}:autoscaling:${region}:${accountId}`;
    const group: ScalingGroup = {
      name: groupName,
      arn: `${scope}:autoScalingGroup:${randomUUID()}:autoScalingGroupName/${groupName}`,
      settings: await mergeSettings(context, params),
      state: 'active',
      createdAt: clock.now(),
      checkedAt: clock.now(),
      launchAfter: 0,
      tags: new Map(),
      suspended: new Set(),
      instances: new Map(),
      activities: [],
    };
    if (store.scalingGroups.has(groupName))
      throw new ApiError('AlreadyExists', `AutoScalingGroup by this name already exists - ${groupName}`);
    for (const one of params.Tags) setTag(group, one);
    store.scalingGroups.set(groupName, group);
    void maintain(context, group);
    return undefined;
  }),
  UpdateAutoScalingGroup: scalingAction(settings, async (context, params) => {
    const group = findGroup(context, params.AutoScalingGroupName);
    group.settings = await mergeSettings(context, params, group.settings);
    return undefined;
  }),
  SetDesiredCapacity: scalingAction({ AutoScalingGroupName, DesiredCapacity: size }, (context, params) => {
    const group = findGroup(context, params.AutoScalingGroupName);
    group.settings = { ...group.settings, ...sizesFrom(params, group.settings) };
    return undefined;
  }),
  DeleteAutoScalingGroup: scalingAction({ AutoScalingGroupName, ForceDelete: flag }, (context, params) => {
    const group = findGroup(context, params.AutoScalingGroupName);
    if (group.instances.size > 0 && params.ForceDelete !== true)
      throw new ApiError(
        'ResourceInUse',
        'You cannot delete an AutoScalingGroup while there are instances still in the group.',
      );
    group.state = 'deleting';
    return undefined;
  }),
  SuspendProcesses: scalingAction(processes, (context, params) => {
    const { suspended } = findGroup(context, params.AutoScalingGroupName);
    for (const process of orAll(params.ScalingProcesses, scalingProcesses)) suspended.add(process);
    return undefined;
  }),
  ResumeProcesses: scalingAction(processes, (context, params) => {
    const { suspended } = findGroup(context, params.AutoScalingGroupName);
    for (const process of orAll(params.ScalingProcesses, scalingProcesses)) suspended.delete(process);
    return undefined;
  }),
  CreateOrUpdateTags: scalingAction({ Tags: memberList(tag) }, (context, { Tags }) => {
    if (Tags.length === 0) throw invalid('At least one tag is required.');
    for (const one of Tags) setTag(findGroup(context, one.ResourceId ?? ''), one);
    return undefined;
  }),
  DeleteTags: scalingAction({ Tags: memberList(tag) }, (context, { Tags }) => {
    for (const { ResourceId = '', Key } of Tags) findGroup(context, ResourceId).tags.delete(Key);
    return undefined;
  }),
  DescribeAutoScalingGroups: scalingAction(
    { AutoScalingGroupNames: memberList(name()) },
    ({ store }, params) => {
      const names = orAll(params.AutoScalingGroupNames, [...store.scalingGroups.keys()]);
      const groups = names.flatMap((one) => store.scalingGroups.get(one) ?? []);
      return { AutoScalingGroups: { member: groups.map(groupXml) } };
    },
  ),
  DescribeScalingActivities: scalingAction({ AutoScalingGroupName }, ({ store }, params) => {
    const { activities = [] } = store.scalingGroups.get(params.AutoScalingGroupName) ?? {};
    return { Activities: { member: activities.map((one) => activityXml(params.AutoScalingGroupName, one)) } };
  }),
  // The list of instance refreshes is always empty, because the local cloud refuses StartInstanceRefresh.
  DescribeInstanceRefreshes: scalingAction({ AutoScalingGroupName }, (context, params) => {
    findGroup(context, params.AutoScalingGroupName);
    return { InstanceRefreshes: {} };
  }),
};
