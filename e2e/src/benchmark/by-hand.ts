import {
  AssignPrivateIpAddressesCommand,
  AttachVolumeCommand,
  DescribeInstancesCommand,
  DetachVolumeCommand,
  type EC2Client,
  type Instance,
  RunInstancesCommand,
  TerminateInstancesCommand,
} from '@aws-sdk/client-ec2';
import { poll, type SshSession } from '@moult/aws';
import type { Stretch } from '@moult/report';
import { processClock } from '../traffic/clock.js';
import { instancesByNode, openSsh, type Procedure, type Roll, runAsRoot, untilVoter } from './nodes.js';

type Node = Procedure['description']['nodes'][number];

/** A machine that stands ready for a node. */
interface Replacement {
  readonly id: string;
  readonly networkInterface: string;
}

/**
 * The bare steps of a replacement, scripted in the best order that we know, without a look that is not needed: the floor that every
 * strategy is compared with. It has no journal, snapshot, health check or way back: nobody should upgrade a cluster with it.
 *
 * New machines boot beforehand. For each node, the leader last: stop the service and unmount its volume, move volume and address at the
 * same time, and wait until the node is a voter again. The image itself mounts the volume and starts the service once both have come.
 */
export async function prepareByHand(procedure: Procedure): Promise<Roll> {
  const { description, session } = procedure;
  const { ec2 } = session.clients;
  const instances = await instancesByNode(procedure);
  const order = await leaderLast(procedure);
  const ready = new Map(
    await Promise.all(
      order.map(async (node): Promise<[string, Replacement]> => {
        const old = instances.get(node.name) ?? {};
        return [node.name, await standBy(procedure, node, old)];
      }),
    ),
  );
  return async () => {
    const turns = new Map<string, Stretch>();
    for (const node of order) {
      const [old, next] = [instances.get(node.name)?.InstanceId ?? '', ready.get(node.name)];
      if (next === undefined) throw new Error(`${node.name} has no replacement`);
      await using ssh = await openSsh(procedure, old);
      const from = processClock.now();
      await replace(ec2, { ssh, service: description.cluster, node, old, next });
      await untilVoter(procedure, node.name);
      turns.set(node.name, { from, to: processClock.now() });
      await ec2.send(new TerminateInstancesCommand({ InstanceIds: [old] }));
    }
    return turns;
  };
}

/** Whoever leads goes last, so that leadership changes once. */
async function leaderLast({ description, service, reach }: Procedure): Promise<readonly Node[]> {
  const [first] = description.nodes;
  const said = await service.quorumProbe(first?.name ?? '', reach).look(AbortSignal.timeout(5_000));
  const leader = said.kind === 'ok' ? said.result.leader : null;
  return [...description.nodes].sort((a, b) => Number(a.name === leader) - Number(b.name === leader));
}

/** Launches a machine of the new image with the tags of the old one, and waits until it has booted and passed the image's test. */
async function standBy(procedure: Procedure, node: Node, old: Instance): Promise<Replacement> {
  const { description, image, session } = procedure;
  const { launchTemplate } = description;
  const Tags = (old.Tags ?? []).filter(({ Key = '' }) => !/^aws:|^moult:token$/.test(Key));
  const { Instances = [] } = await session.clients.ec2.send(
    new RunInstancesCommand({
      MinCount: 1,
      MaxCount: 1,
      LaunchTemplate: { LaunchTemplateId: launchTemplate.id, Version: String(launchTemplate.version) },
      ImageId: image,
      SubnetId: node.subnetId,
      TagSpecifications: [{ ResourceType: 'instance', Tags }],
    }),
  );
  const [{ InstanceId: id = '', NetworkInterfaces = [] } = {}] = Instances;
  await using ssh = await openSsh(procedure, id);
  await runAsRoot(ssh, 'sh -c "systemctl is-system-running --wait; /usr/lib/moult/boot-test" >/dev/null');
  await untilRunning(session.clients.ec2, id);
  return { id, networkInterface: NetworkInterfaces[0]?.NetworkInterfaceId ?? '' };
}

/** SSH may answer while EC2 still calls the instance pending, and attaches no volume to it. */
async function untilRunning(ec2: EC2Client, id: string): Promise<void> {
  await poll(
    async () => {
      const { Reservations } = await ec2.send(new DescribeInstancesCommand({ InstanceIds: [id] }));
      const state = Reservations?.[0]?.Instances?.[0]?.State?.Name ?? 'unknown';
      return state === 'running'
        ? { kind: 'done', value: undefined }
        : { kind: 'not-yet', because: `it is ${state}` };
    },
    { what: `${id} to run`, everyMs: 500, deadlineMs: 120_000, isFatal: () => false },
  );
}

async function replace(
  ec2: EC2Client,
  {
    ssh,
    service,
    node,
    old,
    next,
  }: {
    readonly ssh: SshSession;
    readonly service: string;
    readonly node: Node;
    readonly old: string;
    readonly next: Replacement;
  },
): Promise<void> {
  const volume = { VolumeId: node.volumeId };
  await runAsRoot(ssh, `systemctl stop moult-await ${service} moult-data`);
  const address = ec2.send(
    new AssignPrivateIpAddressesCommand({
      NetworkInterfaceId: next.networkInterface,
      PrivateIpAddresses: [node.serviceAddress],
      AllowReassignment: true,
    }),
  );
  const moved = ec2
    .send(new DetachVolumeCommand({ ...volume, InstanceId: old }))
    .then(() => attachWhenFree(ec2, node.volumeId, next.id));
  await Promise.all([address, moved]);
}

/** Tries until EC2 accepts: it does so before it describes the volume as free. */
async function attachWhenFree(ec2: EC2Client, VolumeId: string, InstanceId: string): Promise<void> {
  await poll(
    async () => {
      await ec2.send(new AttachVolumeCommand({ VolumeId, InstanceId, Device: '/dev/sdf' }));
      return { kind: 'done', value: undefined };
    },
    {
      what: `${VolumeId} to be free`,
      everyMs: 100,
      deadlineMs: 120_000,
      isFatal: (error) => !(error instanceof Error && error.name === 'VolumeInUse'),
    },
  );
}
