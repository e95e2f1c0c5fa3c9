import { randomUUID } from 'node:crypto';
import { runInstances } from '../actions/run-instances.js';
import type { Context } from '../context.js';
import { omit } from '../model/omit.js';
import type { GroupInstance, LaunchSource, ScalingGroup } from '../model/scaling-group.js';
import type { Tags } from '../model/store.js';
import type { ParamNode } from '../protocol/query.js';
import type { Launch } from './decide.js';
import { findConfiguration } from './request.js';

const groupTag = 'aws:autoscaling:groupName';

/** Launches an instance from the group's template or launch configuration, and adds it to the group. Throws the errors of `RunInstances`. */
export async function launchInstance(
  context: Context,
  group: ScalingGroup,
  { location: { zone, subnetId }, rebalances }: Launch,
): Promise<GroupInstance> {
  const { source, params: given, tags } = await resolveSource(context, group.settings.source);
  const subnet = subnetId ?? (await context.networks.defaultSubnet(zone)).placement.subnetId;
  const ClientToken = randomUUID();
  const params = { ...inSubnet(given, subnet), MinCount: '1', MaxCount: '1', ClientToken };
  await runInstances.run(context, { params, accessKeyId: '' });
  const id = context.store.instances.all().find(({ clientToken }) => clientToken === ClientToken)?.id;
  if (id === undefined) throw new Error('RunInstances launched no instance.');
  const propagated = [...group.tags].filter(([, { propagates }]) => propagates);
  const own = Object.fromEntries(propagated.map(([key, { value }]) => [key, value]));
  context.store.tags.put(id, { ...context.store.tags.get(id), ...own, ...tags });
  const added = addInstance(context, group, { id, zone, source, rebalances, awaitsHooks: true });
  const tagsAtStart = context.store.tags.get(id) ?? {};
  context.store.instances.change(id, (instance) => ({ ...instance, tagsAtStart }));
  return added;
}

/** Resolves `$Latest` and `$Default`, and returns the RunInstances parameters and the tags that AWS adds. */
async function resolveSource(
  context: Context,
  source: LaunchSource,
): Promise<{ source: LaunchSource; params: ParamNode; tags: Tags }> {
  if (source.kind === 'configuration')
    return { source, params: findConfiguration(context, source.name).params, tags: {} };
  const { version, params } = await context.launches.template({ id: source.id, version: source.version });
  const tags = { 'aws:ec2launchtemplate:id': source.id, 'aws:ec2launchtemplate:version': version };
  return { source: { ...source, version }, params, tags };
}

/**
 * Sets the subnet of a launch. It goes into the template's network interface if there is one, because RunInstances refuses an
 * instance-level subnet together with an interface.
 */
function inSubnet(template: ParamNode, SubnetId: string): ParamNode {
  const interfaces = template['NetworkInterface'];
  if (typeof interfaces !== 'object' || typeof interfaces['1'] !== 'object') return { ...template, SubnetId };
  return { ...template, NetworkInterface: { ...interfaces, 1: { ...interfaces['1'], SubnetId } } };
}

/** Adds an instance to a group as `Pending`, and tags it with the group's name. */
export function addInstance(
  { store, clock }: Context,
  group: ScalingGroup,
  given: Pick<GroupInstance, 'id' | 'zone' | 'source' | 'rebalances' | 'awaitsHooks'>,
): GroupInstance {
  const instance: GroupInstance = {
    ...given,
    lifecycle: 'Pending',
    since: clock.now(),
    health: 'Healthy',
    actions: [],
  };
  group.instances.set(instance.id, instance);
  store.tags.put(instance.id, { ...store.tags.get(instance.id), [groupTag]: group.name });
  return instance;
}

/** Takes an instance out of a group, and leaves it running. */
export function detachInstance({ store }: Context, group: ScalingGroup, id: string): void {
  group.instances.delete(id);
  store.tags.change(id, (tags) => omit(tags, groupTag));
}
