import { AttachVolumeCommand } from '@aws-sdk/client-ec2';
import { done } from '@moult/rolling-upgrade';
import type { Call, EffectOf, Outcome } from '@moult/rolling-upgrade/internal';
import { failureOf, errorLine } from '../calls/failure-of.js';
import { fenced } from '../calls/fence.js';
import { foreignOwner } from './cluster.js';
import { freeDeviceName } from './device-name.js';
import { describeInstance, type InstanceFacts } from './instance.js';
import type { Ec2Parts } from './machines.js';
import { describeVolume, type VolumeFacts } from './volume.js';

/**
 * Attaches a volume to an instance in its zone. Done once EC2 has started the attachment. The call is made even if the volume is still
 * described as attached elsewhere: descriptions lag by seconds, and EC2 returns `VolumeInUse` until the detach is complete.
 */
export async function attach(
  parts: Ec2Parts,
  effect: EffectOf<'attach-volume'>,
  call: Call,
): Promise<Outcome> {
  const { ec2, ec2Reads, site, now } = parts;
  const [volume, instance] = await Promise.all([
    describeVolume(ec2Reads, effect.volume),
    describeInstance(ec2Reads, effect.instance),
  ]);
  if (isAt(volume, instance)) return done();
  const refusal = foreignOwner(site, instance) ?? refuseMismatch(volume, instance);
  if (refusal !== null) return refusal;
  const device = freeDeviceName(instance.deviceNames);
  if (device === null) {
    return { kind: 'refused', because: `${instance.id} has no device name left for ${volume.id}.` };
  }
  const command = new AttachVolumeCommand({ VolumeId: volume.id, InstanceId: instance.id, Device: device });
  try {
    await ec2.send(fenced(command, call, now));
    return done();
  } catch (error) {
    // The volume's description may have been stale: an earlier AttachVolume call may already have attached it or taken the device name.
    if (error instanceof Error && /unixDevice|already in use/.test(error.message)) {
      return { kind: 'again', because: errorLine(error) };
    }
    const failure = failureOf(error);
    if (failure.kind !== 'again') return failure;
    return isAt(await describeVolume(ec2Reads, volume.id), instance) ? done() : failure;
  }
}

function isAt({ attachment }: VolumeFacts, { id }: InstanceFacts): boolean {
  if (attachment.kind !== 'attached' && attachment.kind !== 'attaching') return false;
  return attachment.instance === id;
}

function refuseMismatch(volume: VolumeFacts, instance: InstanceFacts): Outcome | null {
  if (volume.zone !== instance.zone) {
    const because = `${volume.id} is in ${volume.zone} and ${instance.id} in ${instance.zone}: a volume can be attached only within its availability zone.`;
    return { kind: 'refused', because };
  }
  // EC2 would accept a second attachment of a Multi-Attach volume, so wait until EC2 reports such a volume as detached.
  if (volume.attachment.kind === 'free' || volume.multiAttach !== true) return null;
  const { kind, instance: holder } = volume.attachment;
  return { kind: 'again', because: `${volume.id} is still ${kind} (${holder}).` };
}
