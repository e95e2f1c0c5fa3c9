import type { ClusterDescription } from '@moult/cluster-stack/internal';
import { type ObservedCloud, errorMessage, type ObservedInstance } from '@moult/rolling-upgrade/internal';
import { buildConnectionTarget } from '../provisioned/rollout/open-run.js';
import { readCurrentStackState } from '../provisioned/session/cluster-session.js';
import { holdServiceAddresses } from '../provisioned/stack/hold-addresses.js';
import type { LeasedSession } from '../provisioned/stack/with-cluster-lease.js';
import { type Member, listRunningMembers } from './members.js';
import { RestoreNodes } from './restore-nodes.js';

type Node = ClusterDescription['nodes'][number];

/** The running instances that a restore must not use. */
export interface InstanceRules {
  /** The unreachable instances that the operator has agreed to stop. */
  readonly unreachable: readonly string[];
  /** The images that can read the data. Default: all. */
  readonly images?: readonly string[];
}

/**
 * Gives every node a running instance with its volume and address, and adds it to `nodes.members`. Safety rule: no node is skipped, because
 * its member would keep the old data.
 */
export async function provideInstances(nodes: RestoreNodes, rules: InstanceRules): Promise<void> {
  const cloud = await nodes.observeCloud();
  const isUsable = ({ id, state, image }: ObservedInstance): boolean =>
    (state === 'running' || state === 'pending') &&
    !rules.unreachable.includes(id) &&
    (rules.images?.includes(image) ?? true);
  for (const node of nodes.target.description.nodes) {
    const own = cloud.instances.filter((one) => one.node === node.name && one.state !== 'terminated');
    const holder = own.find((one) => one.id === findHolder(cloud, node) && isUsable(one));
    if (holder !== undefined) nodes.members.push({ ...node, instance: holder.id, image: holder.image });
    else {
      for (const instance of own) await retireInstance(nodes, instance);
      await launchMember(nodes, node);
    }
  }
}

/** Mounts the volumes of stopped members again, because `status` recognizes lost data only on a mounted volume. A failure is a warning. */
export async function remountVolumes(leased: LeasedSession, restore: string): Promise<void> {
  const { session } = leased;
  const stack = (await readCurrentStackState(session))?.description ?? null;
  if (stack === null) return;
  const target = await buildConnectionTarget(session, stack);
  await using nodes = new RestoreNodes(leased, target, { restore, serviceVersion: '', sizeGiB: 0 });
  for (const member of await listRunningMembers(nodes.cluster.ports, stack))
    try {
      await nodes.scripts(member).open();
      await nodes.mount(member);
    } catch (error) {
      session.say(`warning: the volume of ${member.name} is not mounted: ${errorMessage(error)}`);
    }
}

function findHolder({ volumes }: ObservedCloud, { volumeId }: Node): string | undefined {
  const attachment = volumes.find(({ id }) => id === volumeId)?.attachment;
  return attachment?.kind === 'attached' || attachment?.kind === 'attaching'
    ? attachment.instance
    : undefined;
}

/** Terminates an instance, which shuts it down cleanly and keeps its data volume. */
async function retireInstance(nodes: RestoreNodes, { id: instance, node }: ObservedInstance): Promise<void> {
  const what = `${instance} of ${node} to terminate`;
  await nodes.perform(what, (call) =>
    nodes.cluster.ports.machines.terminate({ kind: 'terminate', instance }, call),
  );
  await nodes.wait(what, async () => {
    const state =
      (await nodes.observeCloud()).instances.find(({ id }) => id === instance)?.state ?? 'terminated';
    return state === 'terminated'
      ? { kind: 'done', value: null }
      : { kind: 'not-yet', because: `it is ${state}` };
  });
}

async function launchMember(nodes: RestoreNodes, node: Node): Promise<void> {
  const { machines, belongings } = nodes.cluster.ports;
  const { description, clients } = nodes.target;
  const { say, hints } = nodes.leased.session;
  const {
    imageId: image,
    launchTemplate: { id: template, version: templateVersion },
  } = description;
  const { name, zone, volumeId: volume, serviceAddress: address } = node;
  await holdServiceAddresses(clients.ec2Reads, description, hints);
  const launched = await nodes.perform(`an instance for ${name}`, (call) =>
    machines.launch({ kind: 'launch', node: name, zone, image, template, templateVersion }, call),
  );
  const instance = String(launched['instance']);
  const member: Member = { ...node, instance, image };
  nodes.members.push(member);
  // Safety rule: a new instance starts its member on the old data as soon as it has the volume and the address, unless it is stopped first.
  await nodes.stop(member);
  await nodes.perform(`the address of ${name}`, (call) =>
    belongings.moveAddress({ kind: 'move-address', address, instance }, call),
  );
  // The volume comes last, because a resumed restore takes the instance that has it as complete.
  await nodes.perform(`the volume of ${name}`, (call) =>
    belongings.attach({ kind: 'attach-volume', volume, instance }, call),
  );
  say(`${name} has the new instance ${instance}`);
}
