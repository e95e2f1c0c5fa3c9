import { randomUUID } from 'node:crypto';
import { runInstances } from '../actions/run-instances.js';
import type { Context } from '../context.js';
import { omit } from '../model/omit.js';
import type { GroupInstance, GroupSettings, ScalingGroup } from '../model/scaling-group.js';
import type { ParamNode } from '../protocol/query.js';

const groupTag = 'aws:autoscaling:groupName';

/** Launches an instance from the group's template and returns its id. Throws the errors of `RunInstances`. */
export async function launchInstance(
  context: Context,
  group: ScalingGroup,
  { zone, subnetId }: GroupSettings['locations'][number],
): Promise<string> {
  const { id: templateId, version } = group.settings.template;
  const template = await context.launches.template({ id: templateId, version });
  const subnet = subnetId ?? (await context.networks.defaultSubnet(zone)).placement.subnetId;
  const ClientToken = randomUUID();
  const params = { ...inSubnet(template, subnet), MinCount: '1', MaxCount: '1', ClientToken };
  await runInstances.run(context, { params, accessKeyId: '' });
  const id = context.store.instances.all().find(({ clientToken }) => clientToken === ClientToken)?.id;
  if (id === undefined) throw new Error('RunInstances launched no instance.');
  const propagated = [...group.tags].filter(([, { propagates }]) => propagates);
  const own = Object.fromEntries(propagated.map(([key, { value }]) => [key, value]));
  context.store.tags.put(id, { ...context.store.tags.get(id), ...own });
  addInstance(context, group, { id, zone });
  const tagsAtStart = context.store.tags.get(id) ?? {};
  context.store.instances.change(id, (instance) => ({ ...instance, tagsAtStart }));
  return id;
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
  { id, zone }: Pick<GroupInstance, 'id' | 'zone'>,
): void {
  group.instances.set(id, { id, zone, lifecycle: 'Pending', health: 'Healthy', inServiceAt: clock.now() });
  store.tags.put(id, { ...store.tags.get(id), [groupTag]: group.name });
}

/** Takes an instance out of a group, and leaves it running. */
export function detachInstance({ store }: Context, group: ScalingGroup, id: string): void {
  group.instances.delete(id);
  store.tags.change(id, (tags) => omit(tags, groupTag));
}
