import { createHash } from 'node:crypto';
import {
  AttachVolumeCommand,
  CreateTagsCommand,
  CreateVolumeCommand,
  DescribeVolumesCommand,
  type EC2Client,
  type Volume,
} from '@aws-sdk/client-ec2';
import type { Outcome } from '@moult/rolling-upgrade/internal';
import { freeDeviceName } from '../ec2/device-name.js';
import { describeInstance } from '../ec2/instance.js';
import { speedOf } from '../ec2/kept-root.js';
import { toTags } from '../ec2/tags.js';
import { describeVolume } from '../ec2/volume.js';
import { changeGuest } from '../guest/change-guest.js';
import type { SshSession } from '../ssh/session.js';
import { poll } from '../wait/poll.js';
import type { RootSessionSource } from './adopted-observer.js';
import { withLeaveCommand } from './leave-command.js';
import { moveDataScript } from './scripts/move-data.js';
import type { AdoptedNode, AdoptedSite } from './site.js';

/** The timeout (ms) for creating and attaching a volume, which normally takes seconds. */
const visibleMs = 120_000;

/**
 * Attaches a blank volume with the size, type, IOPS, throughput, encryption and tags of the instance's root volume. Idempotent. Returns its
 * id once it is attached.
 */
export async function giveOwnVolume(
  { ec2, ec2Reads }: { readonly ec2: EC2Client; readonly ec2Reads: EC2Client },
  node: Pick<AdoptedNode, 'data' | 'instance' | 'name' | 'zone'>,
  signal: AbortSignal,
): Promise<string> {
  const { root, deviceNames } = await describeInstance(ec2Reads, node.instance);
  const which = { Filters: [{ Name: 'volume-id', Values: [root ?? ''] }] };
  const [like] = (await ec2Reads.send(new DescribeVolumesCommand(which))).Volumes ?? [];
  if (like === undefined) throw new Error(`EC2 shows no root volume of ${node.instance}`);
  const id = await createLike(ec2, node, like);
  const Device = freeDeviceName(deviceNames) ?? undefined;
  return poll(
    async () => {
      const { attachment } = await describeVolume(ec2Reads, id);
      if (attachment.kind === 'attached') return { kind: 'done', value: id };
      if (attachment.kind === 'free')
        await ec2.send(new AttachVolumeCommand({ VolumeId: id, InstanceId: node.instance, Device }));
      return { kind: 'not-yet', because: `${id} is ${attachment.kind}` };
    },
    { what: `${id} at ${node.instance}`, everyMs: 1_000, deadlineMs: visibleMs, signal },
  );
}

/** Creates the volume, or returns the one that an earlier attempt created. Backup plans select volumes by tag, so the tags are copied. */
async function createLike(
  ec2: EC2Client,
  node: Pick<AdoptedNode, 'data' | 'instance' | 'name' | 'zone'>,
  root: Volume,
): Promise<string> {
  const name = toTags({ Name: `${node.name}-data` });
  const copied = (root.Tags ?? []).filter(({ Key = '' }) => !/^(aws:|moult:|Name$)/.test(Key));
  const create = async (
    disk: Pick<Volume, 'Iops' | 'Throughput' | 'VolumeType'>,
    Tags: Volume['Tags'],
  ): Promise<string> => {
    const { VolumeId = '' } = await ec2.send(
      new CreateVolumeCommand({
        AvailabilityZone: node.zone,
        Size: root.Size,
        ...disk,
        Encrypted: root.Encrypted,
        KmsKeyId: root.KmsKeyId,
        ClientToken: createHash('sha256').update(`${node.instance} ${node.data}`).digest('hex'),
        TagSpecifications: [{ ResourceType: 'volume', Tags }],
      }),
    );
    return VolumeId;
  };
  try {
    return await create(speedOf(root), [...name, ...copied]);
  } catch (error) {
    if (!(error instanceof Error && error.name === 'IdempotentParameterMismatch')) throw error;
    // A token mismatch means that an earlier Moult version began this data move with a plain gp3 volume. Its copy may still be running, so
    // that volume is reused.
    const id = await create({ VolumeType: 'gp3' }, name);
    if (copied.length > 0) await ec2.send(new CreateTagsCommand({ Resources: [id], Tags: copied }));
    return id;
  }
}

/**
 * Moves a service's data from the root volume to its own volume; call it repeatedly until it is done. `still` must reject if the lease is
 * lost, and is called after the SSH login, right before the command. Failures are returned as outcomes, never thrown.
 */
export function moveData(
  {
    unit,
    leaveCommand,
    sessions,
    still,
  }: Pick<AdoptedSite, 'leaveCommand' | 'unit'> & {
    readonly sessions: RootSessionSource;
    readonly still: () => Promise<void>;
  },
  { instance, data, volume }: Pick<AdoptedNode, 'data' | 'instance' | 'volume'>,
): Promise<Outcome> {
  const open = async (): Promise<SshSession> => {
    const session = await sessions.open(instance, 4_000);
    await still();
    return session;
  };
  const way = { open, drop: () => sessions.drop(instance) };
  const what = { script: withLeaveCommand(moveDataScript, leaveCommand), arguments: [unit, data, volume] };
  return changeGuest(way, what, { notAfter: Infinity, now: () => Date.now() });
}
