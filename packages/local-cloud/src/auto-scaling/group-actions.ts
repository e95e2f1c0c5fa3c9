import { z } from 'zod';
import { templateReference } from '../launch/request.js';
import { page, pageParams } from '../model/page.js';
import { type ScalingGroup, scalingProcesses } from '../model/scaling-group.js';
import { ApiError } from '../protocol/error.js';
import { flag, integer, name, oneOf, text } from '../protocol/params.js';
import { maintain } from './reconcile.js';
import {
  createArn,
  findGroup,
  invalid,
  memberList,
  orAll,
  type ScalingAction,
  scalingAction,
} from './request.js';
import { mergeSettings, resolveReferences, sizesFrom } from './settings.js';
import { activityXml, groupXml } from './views.js';

const AutoScalingGroupName = name();
const size = integer(0, 1000);
const MaxRecords = integer(1, 100).optional();

const settings = {
  AutoScalingGroupName,
  LaunchTemplate: templateReference.optional(),
  LaunchConfigurationName: name().optional(),
  VPCZoneIdentifier: text(5000).optional(),
  AvailabilityZones: memberList(name()),
  MinSize: size.optional(),
  MaxSize: size.optional(),
  DesiredCapacity: size.optional(),
  HealthCheckType: oneOf('EC2', 'ELB').optional(),
  HealthCheckGracePeriod: integer(0, 2 ** 31 - 1).optional(),
  TerminationPolicies: memberList(oneOf('Default')),
  AvailabilityZoneDistribution: z
    .strictObject({ CapacityDistributionStrategy: oneOf('balanced-best-effort') })
    .optional(),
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

/** The Auto Scaling actions that apply to a whole group: https://docs.aws.amazon.com/autoscaling/ec2/APIReference/API_Operations.html */
export const groupActions: Readonly<Record<string, ScalingAction>> = {
  CreateAutoScalingGroup: scalingAction({ ...settings, Tags: memberList(tag) }, async (context, params) => {
    const { store, clock } = context;
    const { AutoScalingGroupName: groupName } = params;
    const group: ScalingGroup = {
      name: groupName,
      arn: createArn(context, 'autoScalingGroup', groupName),
      settings: mergeSettings(params, await resolveReferences(context, params)),
      state: 'active',
      createdAt: clock.now(),
      checkedAt: clock.now(),
      launchAfter: 0,
      zoneLaunchAfter: new Map(),
      hooks: new Map(),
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
    const references = await resolveReferences(context, params);
    group.settings = mergeSettings(params, references, group.settings);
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
  DescribeScalingActivities: scalingAction(
    { AutoScalingGroupName, MaxRecords, NextToken: pageParams.NextToken },
    ({ store }, params) => {
      const { activities = [] } = store.scalingGroups.get(params.AutoScalingGroupName) ?? {};
      const { members, nextToken } = page(activities, { ...params, MaxResults: params.MaxRecords });
      const member = members.map((one) => activityXml(params.AutoScalingGroupName, one));
      return { Activities: { member }, NextToken: nextToken };
    },
  ),
  // The list of instance refreshes is always empty, because the local cloud refuses StartInstanceRefresh.
  DescribeInstanceRefreshes: scalingAction({ AutoScalingGroupName, MaxRecords }, (context, params) => {
    findGroup(context, params.AutoScalingGroupName);
    return { InstanceRefreshes: {} };
  }),
};
