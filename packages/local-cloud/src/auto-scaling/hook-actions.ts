import type { Context } from '../context.js';
import type { LifecycleAction, LifecycleHook } from '../model/scaling-group.js';
import type { XmlNode } from '../protocol/answer.js';
import { ids, integer, name, oneOf, text } from '../protocol/params.js';
import { globalTimeoutSeconds, resultOf, resultOfWait } from './hooks.js';
import { findGroup, invalid, memberList, orAll, type ScalingAction, scalingAction } from './request.js';

const AutoScalingGroupName = name();
const LifecycleHookName = name().regex(/^[\w/-]+$/, 'It may contain only letters, digits, -, _ and /.');
const result = oneOf('CONTINUE', 'ABANDON');

// Notification targets and tokens are refused, because no notification is sent.
const hook = {
  AutoScalingGroupName,
  LifecycleHookName,
  LifecycleTransition: oneOf(
    'autoscaling:EC2_INSTANCE_LAUNCHING',
    'autoscaling:EC2_INSTANCE_TERMINATING',
  ).optional(),
  HeartbeatTimeout: integer(30, 7200).optional(),
  DefaultResult: result.optional(),
  NotificationMetadata: text(4000).optional(),
};

/** The settings of a new hook: https://docs.aws.amazon.com/autoscaling/ec2/APIReference/API_PutLifecycleHook.html */
const defaults: Pick<LifecycleHook, 'heartbeatSeconds' | 'defaultResult' | 'metadata'> = {
  heartbeatSeconds: 3600,
  defaultResult: 'ABANDON',
};

const action = { AutoScalingGroupName, LifecycleHookName, InstanceId: ids.instance };

function findActiveAction(context: Context, params: Record<keyof typeof action, string>): LifecycleAction {
  const now = context.clock.now();
  const { actions = [] } =
    findGroup(context, params.AutoScalingGroupName).instances.get(params.InstanceId) ?? {};
  const found = actions.find((one) => one.hook.name === params.LifecycleHookName);
  if (found === undefined || resultOf(found, now) !== undefined || resultOfWait(actions, now) !== undefined)
    throw invalid(`No active Lifecycle Action found with instance ID ${params.InstanceId}`);
  return found;
}

function hookXml(group: string, one: LifecycleHook): XmlNode {
  return {
    AutoScalingGroupName: group,
    LifecycleHookName: one.name,
    LifecycleTransition: one.transition,
    HeartbeatTimeout: one.heartbeatSeconds,
    GlobalTimeout: globalTimeoutSeconds(one),
    DefaultResult: one.defaultResult,
    NotificationMetadata: one.metadata,
  };
}

/** The actions on lifecycle hooks: https://docs.aws.amazon.com/autoscaling/ec2/userguide/lifecycle-hooks.html */
export const hookActions: Readonly<Record<string, ScalingAction>> = {
  PutLifecycleHook: scalingAction(hook, (context, params) => {
    const { hooks } = findGroup(context, params.AutoScalingGroupName);
    const existing = hooks.get(params.LifecycleHookName);
    const transition = params.LifecycleTransition ?? existing?.transition;
    if (transition === undefined) throw invalid('LifecycleTransition is required for a new lifecycle hook.');
    const current = existing ?? defaults;
    hooks.set(params.LifecycleHookName, {
      name: params.LifecycleHookName,
      transition,
      heartbeatSeconds: params.HeartbeatTimeout ?? current.heartbeatSeconds,
      defaultResult: params.DefaultResult ?? current.defaultResult,
      metadata: params.NotificationMetadata ?? current.metadata,
    });
    return {};
  }),
  DescribeLifecycleHooks: scalingAction(
    { AutoScalingGroupName, LifecycleHookNames: memberList(name(), 50) },
    (context, params) => {
      const { name: groupName, hooks } = findGroup(context, params.AutoScalingGroupName);
      const found = orAll(params.LifecycleHookNames, [...hooks.keys()]).flatMap(
        (one) => hooks.get(one) ?? [],
      );
      return { LifecycleHooks: { member: found.map((one) => hookXml(groupName, one)) } };
    },
  ),
  DeleteLifecycleHook: scalingAction({ AutoScalingGroupName, LifecycleHookName }, (context, params) => {
    const { name: groupName, hooks, instances } = findGroup(context, params.AutoScalingGroupName);
    if (!hooks.delete(params.LifecycleHookName))
      throw invalid(`No Lifecycle Hook found with name '${params.LifecycleHookName}' for group ${groupName}`);
    for (const { actions, lifecycle } of instances.values()) {
      const found = actions.find((one) => one.hook.name === params.LifecycleHookName);
      if (found === undefined) continue;
      found.result =
        resultOf(found, context.clock.now()) ?? (lifecycle === 'Pending:Wait' ? 'ABANDON' : 'CONTINUE');
    }
    return {};
  }),
  CompleteLifecycleAction: scalingAction({ ...action, LifecycleActionResult: result }, (context, params) => {
    findActiveAction(context, params).result = params.LifecycleActionResult;
    return {};
  }),
  RecordLifecycleActionHeartbeat: scalingAction(action, (context, params) => {
    findActiveAction(context, params).heartbeatAt = context.clock.now();
    return {};
  }),
};
