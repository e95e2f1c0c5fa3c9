import { ApiError } from '../protocol/error.js';
import type { Volume } from './volume.js';
import { volumeSettings, type VolumeSettings } from './volume-settings.js';

/** A change of a volume's size, type or performance: https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_VolumeModification.html */
export interface VolumeModification {
  readonly volumeId: string;
  readonly state: 'modifying' | 'optimizing' | 'completed' | 'failed';
  readonly why?: string;
  readonly original: VolumeSettings;
  readonly target: VolumeSettings;
  /** The start times of this and earlier modifications, newest first, in milliseconds since the epoch. */
  readonly begun: readonly number[];
  readonly endTime?: number;
}

/** The requested changes to a volume; sizes in GiB, throughput in MiB/s. */
export interface RequestedChange {
  readonly sizeGiB?: number | undefined;
  readonly type?: string | undefined;
  readonly iops?: number | undefined;
  readonly throughput?: number | undefined;
}

/**
 * The maximum number of modifications of one volume in 24 hours; each must wait for the previous one:
 * https://aws.amazon.com/about-aws/whats-new/2026/01/amazon-ebs-up-to-four-volume-modifications/
 */
const most = 4;
const withinMs = 24 * 60 * 60 * 1000;

/**
 * Plans a volume modification, or throws EC2's error. Error texts: https://github.com/aws/aws-cli/issues/4216 (shrinking),
 * https://github.com/sodafoundation/strato/issues/1120 and 1094 (concurrent and too frequent modifications).
 */
export function planModification(
  volume: Volume,
  asked: RequestedChange,
  { earlier, now }: { readonly earlier: VolumeModification | undefined; readonly now: number },
): VolumeModification {
  if (volume.state !== 'available' && volume.state !== 'in-use') {
    throw new ApiError('IncorrectState', `The volume '${volume.id}' is '${volume.state}'`);
  }
  if (earlier?.state === 'modifying' || earlier?.state === 'optimizing') {
    const state = earlier.state.toUpperCase();
    throw new ApiError(
      'IncorrectModificationState',
      `Volume ${volume.id} cannot be modified in modification state ${state}`,
    );
  }
  const target = targetOf(volume, asked);
  const recent = (earlier?.begun ?? []).filter((time) => time > now - withinMs);
  if (recent.length >= most) {
    throw new ApiError(
      'VolumeModificationRateExceeded',
      `You've reached the maximum modification rate per volume limit. A volume can be modified ${most} times in 24 hours.`,
    );
  }
  return {
    volumeId: volume.id,
    state: 'modifying',
    original: settingsOf(volume),
    target,
    begun: [now, ...recent],
  };
}

function targetOf(volume: Volume, asked: RequestedChange): VolumeSettings {
  if (Object.values(asked).every((value) => value === undefined)) {
    throw new ApiError(
      'MissingParameter',
      'The request must contain the parameter size, volumeType, iops or throughput',
    );
  }
  const sizeGiB = asked.sizeGiB ?? volume.sizeGiB;
  if (sizeGiB < volume.sizeGiB) {
    throw new ApiError('InvalidParameterValue', 'New size cannot be smaller than existing size');
  }
  const type = asked.type ?? volume.type;
  // IOPS and throughput carry over only if the volume type is unchanged.
  const kept = type === volume.type ? volume : undefined;
  const iops = asked.iops ?? kept?.iops;
  const throughput = asked.throughput ?? kept?.throughput;
  return volumeSettings({ type, sizeGiB, iops, throughput }, volume);
}

function settingsOf({ type, sizeGiB, iops, throughput, encrypted, kmsKeyId }: Volume): VolumeSettings {
  return {
    type,
    sizeGiB,
    ...(iops === undefined ? {} : { iops }),
    ...(throughput === undefined ? {} : { throughput }),
    encrypted,
    ...(kmsKeyId === undefined ? {} : { kmsKeyId }),
  };
}
