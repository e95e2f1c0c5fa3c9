import type { Context } from '../context.js';
import type { GroupInstance, LifecycleState, ScalingGroup } from '../model/scaling-group.js';
import type { XmlNode } from '../protocol/answer.js';
import { ApiError } from '../protocol/error.js';
import { flag, ids, name, oneOf } from '../protocol/params.js';
import { hasZone, isTerminating } from './decide.js';
import { addInstance, detachInstance } from './membership.js';
import { findGroup, invalid, memberList, type ScalingAction, scalingAction } from './request.js';
import { adjustCapacity } from './settings.js';
import { enterState, recordActivity, recordTermination } from './transitions.js';
import { activityXml } from './views.js';

const instances = { AutoScalingGroupName: name(), InstanceIds: memberList(ids.instance, 20) };
const ShouldDecrementDesiredCapacity = flag.unwrap();

const userRequest = 'a user requested it';

function findInAnyGroup({ store }: Context, id: string): { group: ScalingGroup; instance: GroupInstance } {
  for (const group of store.scalingGroups.values()) {
    const instance = group.instances.get(id);
    if (instance !== undefined) return { group, instance };
  }
  throw unmanagedError(id);
}

function unmanagedError(id: string): ApiError {
  return invalid(`Instance Id not found - No managed instance found for instance ID: ${id}`);
}

/** Finds the named instances of a group, which must all be in one state and have no activity in progress. */
function findInState(
  group: ScalingGroup,
  instanceIds: readonly string[],
  state: LifecycleState,
): readonly GroupInstance[] {
  return [...new Set(instanceIds)].map((id) => {
    const instance = group.instances.get(id);
    if (instance === undefined)
      throw invalid(`The instance ${id} is not part of Auto Scaling group ${group.name}.`);
    if (instance.lifecycle !== state) throw invalid(`The instance ${id} is not in ${state}.`);
    refuseBusy(instance);
    return instance;
  });
}

/**
 * AWS lists this error without its conditions. Users report it for an instance that is launching or entering standby:
 * https://github.com/LeanerCloud/AutoSpotting/pull/354 and https://github.com/keikoproj/upgrade-manager/issues/77
 */
function refuseBusy({ activity }: GroupInstance): void {
  if (activity === undefined) return;
  throw new ApiError(
    'ScalingActivityInProgress',
    `Scaling activity ${activity.id} is in progress and blocks this action`,
  );
}

/** Starts moving instances into or out of standby, and returns the response. */
function beginMoves(
  context: Context,
  group: ScalingGroup,
  moved: readonly GroupInstance[],
  state: 'EnteringStandby' | 'Pending',
): XmlNode {
  const direction = state === 'Pending' ? 'out of' : 'to';
  const member = moved.map((instance) => {
    const description = `Moving EC2 instance ${direction} Standby: ${instance.id}`;
    enterState(context, group, instance, state);
    instance.activity = recordActivity(context, group, { description, cause: userRequest });
    return activityXml(group.name, instance.activity);
  });
  return { Activities: { member } };
}

/** The actions on single instances of a group: https://docs.aws.amazon.com/autoscaling/ec2/APIReference/API_Operations.html */
export const instanceActions: Readonly<Record<string, ScalingAction>> = {
  SetInstanceHealth: scalingAction(
    { InstanceId: ids.instance, HealthStatus: oneOf('Healthy', 'Unhealthy') },
    (context, { InstanceId, HealthStatus }) => {
      const { instance } = findInAnyGroup(context, InstanceId);
      if (isTerminating(instance)) throw unmanagedError(InstanceId);
      instance.health = HealthStatus;
      return undefined;
    },
  ),
  AttachInstances: scalingAction(instances, (context, params) => {
    const group = findGroup(context, params.AutoScalingGroupName);
    if (group.suspended.has('Launch'))
      throw invalid('Instances cannot be attached while Launch is suspended.');
    const groups = [...context.store.scalingGroups.values()];
    const attached = [...new Set(params.InstanceIds)].map((id) => {
      const instance = context.store.instances.get(id);
      if (instance?.state !== 'running' || groups.some((one) => one.instances.has(id)))
        throw invalid(`Instance ${id} is not running, or is already part of a group.`);
      const { zone } = instance.placement;
      if (!hasZone(group.settings, zone))
        throw invalid(`Instance ${id} is not in an Availability Zone of the group.`);
      return { id, zone, awaitsHooks: false };
    });
    adjustCapacity(group, attached.length);
    for (const instance of attached) addInstance(context, group, instance);
    return undefined;
  }),
  DetachInstances: scalingAction({ ...instances, ShouldDecrementDesiredCapacity }, (context, params) => {
    const group = findGroup(context, params.AutoScalingGroupName);
    const detached = findInState(group, params.InstanceIds, 'InService');
    if (params.ShouldDecrementDesiredCapacity) adjustCapacity(group, -detached.length);
    for (const { id } of detached) detachInstance(context, group, id);
    return { Activities: {} };
  }),
  EnterStandby: scalingAction({ ...instances, ShouldDecrementDesiredCapacity }, (context, params) => {
    const group = findGroup(context, params.AutoScalingGroupName);
    const moved = findInState(group, params.InstanceIds, 'InService');
    if (params.ShouldDecrementDesiredCapacity) adjustCapacity(group, -moved.length);
    return beginMoves(context, group, moved, 'EnteringStandby');
  }),
  ExitStandby: scalingAction(instances, (context, params) => {
    const group = findGroup(context, params.AutoScalingGroupName);
    const moved = findInState(group, params.InstanceIds, 'Standby');
    if (group.suspended.has('Launch'))
      throw invalid('Instances cannot be moved out of Standby while Launch is suspended.');
    adjustCapacity(group, moved.length);
    return beginMoves(context, group, moved, 'Pending');
  }),
  TerminateInstanceInAutoScalingGroup: scalingAction(
    { InstanceId: ids.instance, ShouldDecrementDesiredCapacity },
    (context, params) => {
      const { group, instance } = findInAnyGroup(context, params.InstanceId);
      refuseBusy(instance);
      if (params.ShouldDecrementDesiredCapacity) adjustCapacity(group, -1);
      const activity = recordTermination(context, group, { instance, cause: userRequest });
      // AWS does not say whether the suspension covers this call. Here the call succeeds, but takes effect only after the suspension.
      const isHeldBack = instance.lifecycle === 'InService' && group.suspended.has('Terminate');
      if (!isHeldBack) enterState(context, group, instance, 'Terminating');
      return { Activity: activityXml(group.name, activity) };
    },
  ),
};
