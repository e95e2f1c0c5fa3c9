import {
  AssignPrivateIpAddressesCommand,
  AttachVolumeCommand,
  DetachVolumeCommand,
  type EC2Client,
  type Instance,
  RunInstancesCommand,
  TerminateInstancesCommand,
} from '@aws-sdk/client-ec2';
import { poll, type SshSession } from '@moult/aws/internal';
import type { Stretch } from '@moult/report/internal';
import { processClock } from '@moult/rehearsal';
import { instancesByNode, openSsh, type Procedure, type Roll, runAsRoot, untilVoter } from './nodes.js';

type Node = Procedure['description']['nodes'][number];

/** A booted instance that is ready to take over a node. */
interface Replacement {
  readonly id: string;
  readonly networkInterface: string;
}

/**
 * The baseline for every strategy: the minimal steps of a replacement, in the best known order. It has no journal, snapshot, health check
 * or rollback, so never upgrade a real cluster with it.
 *
 * New instances boot beforehand. For each node, the leader last: stop the service and unmount its volume, move the volume and address
 * concurrently, and wait until the node is a voter again. The image mounts the volume and starts the service once it has both.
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
      if (next === undefined) throw new Error(`${node.name} has no replacement instance`);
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

/** Orders the nodes with the leader last, so that leadership changes only once. */
async function leaderLast({ description, service, reach }: Procedure): Promise<readonly Node[]> {
  const [first] = description.nodes;
  const said = await service.quorumProbe(first?.name ?? '', reach).look(AbortSignal.timeout(5_000));
  const leader = said.kind === 'ok' ? said.result.leader : null;
  return [...description.nodes].sort((a, b) => Number(a.name === leader) - Number(b.name === leader));
}

/** Launches an instance of the new image with the old instance's tags, and waits until it has booted and passed the image's test. */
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
  return { id, networkInterface: NetworkInterfaces[0]?.NetworkInterfaceId ?? '' };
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

/** Retries the attachment, because EC2 accepts it before it reports the volume as available. */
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
