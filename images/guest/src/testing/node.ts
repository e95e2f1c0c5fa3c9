import {
  AssignPrivateIpAddressesCommand,
  AttachVolumeCommand,
  CreateTagsCommand,
  CreateVolumeCommand,
  DescribeInstancesCommand,
  DescribeVolumesCommand,
  type Instance,
  RunInstancesCommand,
} from '@aws-sdk/client-ec2';
import { dial, readHostKeys } from '@moult/aws';
import { poll, type SshSession } from '@moult/aws/internal';
import type { Testbed } from './testbed.js';

/** An instance with an open SSH session. */
export interface TestNode extends AsyncDisposable {
  readonly instanceId: string;
  readonly session: SshSession;
  /** Runs a command as root and returns its standard output. Throws with its error output if it fails. */
  root(command: string): Promise<string>;
}

/** An instance's state with its state reason, which explains a failed launch. */
function stateOf(instance: Instance | undefined): string {
  return [instance?.State?.Name ?? 'unknown', instance?.StateReason?.Message].filter(Boolean).join(', ');
}

/** Launches an instance of an image with these tags and logs in. */
export async function launchNode(
  testbed: Testbed,
  imageId: string,
  tags: Readonly<Record<string, string>>,
  { bootMs = 60_000, userData }: { readonly bootMs?: number; readonly userData?: string } = {},
): Promise<TestNode> {
  const { Instances = [] } = await testbed.ec2.send(
    new RunInstancesCommand({
      ImageId: imageId,
      InstanceType: 't3.small',
      MinCount: 1,
      MaxCount: 1,
      UserData: userData && Buffer.from(userData).toString('base64'),
      KeyName: testbed.keyName,
      SecurityGroupIds: [testbed.groupId],
      SubnetId: testbed.subnetId,
      IamInstanceProfile: { Name: testbed.profileName },
      MetadataOptions: {
        HttpTokens: 'required',
        HttpPutResponseHopLimit: 1,
        InstanceMetadataTags: 'enabled',
      },
      TagSpecifications: [
        { ResourceType: 'instance', Tags: Object.entries(tags).map(([Key, Value]) => ({ Key, Value })) },
      ],
    }),
  );
  const instanceId = Instances[0]?.InstanceId ?? '';
  const host = await poll<string>(
    async () => {
      const answer = await testbed.ec2.send(new DescribeInstancesCommand({ InstanceIds: [instanceId] }));
      const instance = answer.Reservations?.[0]?.Instances?.[0];
      return instance?.State?.Name === 'running'
        ? { kind: 'done', value: instance.PrivateIpAddress ?? '' }
        : { kind: 'not-yet', because: stateOf(instance) };
    },
    { what: `${instanceId} to run`, everyMs: 200, deadlineMs: 120_000 },
  );
  const hostKeys = await readHostKeys(testbed.ec2, instanceId, { deadlineMs: bootMs, everyMs: bootMs / 200 });
  const auth = { kind: 'key', privateKey: testbed.privateKey } as const;
  const session = await dial(
    { name: instanceId, host, user: 'admin', auth, hostKeys },
    { deadlineMs: bootMs },
  );
  return {
    instanceId,
    session,
    root: (command) => runAsRoot(session, command),
    [Symbol.asyncDispose]: () => session[Symbol.asyncDispose](),
  };
}

/** Runs a command as root and returns its standard output. Throws with its error output if it fails. */
export async function runAsRoot(session: SshSession, command: string): Promise<string> {
  const outcome = await session.exec('sudo -n sh -s', {
    input: `{ ${command}\n} </dev/null`,
    deadlineMs: 60_000,
  });
  if (outcome.ended.kind === 'exited' && outcome.ended.code === 0) return outcome.stdout.trim();
  throw new Error(`${command}: ${JSON.stringify(outcome.ended)} ${outcome.stderr} ${outcome.stdout}`);
}

/** A new volume of 1 GiB in the instances' zone. */
export async function createVolume(testbed: Testbed): Promise<string> {
  const { VolumeId = '' } = await testbed.ec2.send(
    // Without encryption it reads as zeros, like a new volume that the mount script has prepared.
    new CreateVolumeCommand({ AvailabilityZone: 'us-east-1a', Size: 1, VolumeType: 'gp3' }),
  );
  await poll(
    async () => {
      const { Volumes = [] } = await testbed.ec2.send(new DescribeVolumesCommand({ VolumeIds: [VolumeId] }));
      return Volumes[0]?.State === 'available'
        ? { kind: 'done', value: undefined }
        : { kind: 'not-yet', because: Volumes[0]?.State ?? 'unknown' };
    },
    { what: VolumeId, everyMs: 100, deadlineMs: 30_000 },
  );
  return VolumeId;
}

/** Changes the tags of a running instance. The new tags also appear in its instance metadata. */
export async function retag(
  testbed: Testbed,
  { instanceId }: TestNode,
  tags: Readonly<Record<string, string>>,
): Promise<void> {
  const Tags = Object.entries(tags).map(([Key, Value]) => ({ Key, Value }));
  await testbed.ec2.send(new CreateTagsCommand({ Resources: [instanceId], Tags }));
}

export async function attachVolume(testbed: Testbed, volumeId: string, instanceId: string): Promise<void> {
  await testbed.ec2.send(
    new AttachVolumeCommand({ VolumeId: volumeId, InstanceId: instanceId, Device: '/dev/xvdf' }),
  );
}

/** Assigns a service address to an instance, taking it from any other instance. */
export async function assignAddress(testbed: Testbed, address: string, instanceId: string): Promise<void> {
  await testbed.ec2.send(
    new AssignPrivateIpAddressesCommand({
      NetworkInterfaceId: await interfaceOf(testbed, instanceId),
      PrivateIpAddresses: [address],
      AllowReassignment: true,
    }),
  );
}

/** The one network interface of an instance. */
export async function interfaceOf(testbed: Testbed, instanceId: string): Promise<string> {
  const { Reservations = [] } = await testbed.ec2.send(
    new DescribeInstancesCommand({ InstanceIds: [instanceId] }),
  );
  const [networkInterface] = Reservations[0]?.Instances?.[0]?.NetworkInterfaces ?? [];
  return networkInterface?.NetworkInterfaceId ?? '';
}
