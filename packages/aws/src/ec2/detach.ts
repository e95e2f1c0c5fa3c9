import { DetachVolumeCommand } from '@aws-sdk/client-ec2';
import { done } from '@moult/rolling-upgrade';
import type { Call, EffectOf, Outcome } from '@moult/rolling-upgrade/internal';
import { failureOf } from '../calls/failure-of.js';
import { fenced } from '../calls/fence.js';
import type { Ec2Parts } from './machines.js';
import { describeVolume } from './volume.js';

/** The errors for a volume that is already detached from that instance, or is detaching. */
const mayBeDone: ReadonlySet<string> = new Set(['IncorrectState', 'InvalidAttachment.NotFound']);

/**
 * Detaches a volume from the named instance only. It never forces the detach, which could corrupt a mounted file system. It is done once
 * EC2 has started detaching; a mounted volume stays attached until it is unmounted. DetachVolume is called without checking the state
 * first, because a stale description could show the volume as detached.
 */
export async function detach(
  parts: Ec2Parts,
  effect: EffectOf<'detach-volume'>,
  call: Call,
): Promise<Outcome> {
  const { ec2, ec2Reads, now } = parts;
  const { volume, instance } = effect;
  try {
    const command = new DetachVolumeCommand({ VolumeId: volume, InstanceId: instance });
    await ec2.send(fenced(command, call, now));
    return done();
  } catch (error) {
    if (!(error instanceof Error && mayBeDone.has(error.name))) return failureOf(error);
    const { attachment } = await describeVolume(ec2Reads, volume);
    if (attachment.kind === 'free' || attachment.instance !== instance) return done();
    return attachment.kind === 'detaching' ? done() : { kind: 'again', because: error.message };
  }
}
