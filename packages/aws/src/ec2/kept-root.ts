import type {
  EbsBlockDevice,
  LaunchTemplateBlockDeviceMapping,
  RunInstancesCommandInput,
  Volume,
} from '@aws-sdk/client-ec2';

/** What every gp3 volume has: EBS user guide, "General Purpose SSD volumes". */
const gp3 = { iops: 3_000, throughput: 125 };

/**
 * A root disk that somebody has grown, made faster or given another type stays so; an image that needs more gets more. `rootGiB`: of
 * the image, where it is known. Pure.
 */
export function keptRoot(
  volume: Volume | undefined,
  mapping: LaunchTemplateBlockDeviceMapping | undefined,
  rootGiB: number | undefined,
): Pick<RunInstancesCommandInput, 'BlockDeviceMappings'> {
  if (volume === undefined || mapping?.DeviceName === undefined) return {};
  const { Ebs = {}, DeviceName } = mapping;
  const size = Ebs.VolumeSize ?? rootGiB ?? Infinity;
  const isLarger = (volume.Size ?? 0) > size;
  if (!isLarger && !isOther(volume, Ebs)) return {};
  const { Encrypted, DeleteOnTermination, KmsKeyId } = Ebs;
  const VolumeSize = isLarger ? volume.Size : Ebs.VolumeSize;
  // In full: a mapping replaces the template's for the same device.
  const disk = { Encrypted, DeleteOnTermination, KmsKeyId, VolumeSize, ...speedOf(volume) };
  return { BlockDeviceMappings: [{ DeviceName, Ebs: disk }] };
}

/** Where a template says nothing of the type, the image does, and nobody knows who chose. */
function isOther({ VolumeType, Iops = 0, Throughput = 0 }: Volume, template: EbsBlockDevice): boolean {
  if (template.VolumeType === undefined) return false;
  if (VolumeType !== template.VolumeType) return true;
  if (VolumeType !== 'gp3') return false;
  return Iops > (template.Iops ?? gp3.iops) || Throughput > (template.Throughput ?? gp3.throughput);
}

/** Only these types take a speed of their own. */
export function speedOf({ VolumeType, Iops, Throughput }: Volume): EbsBlockDevice {
  if (VolumeType === 'gp3') return { VolumeType, Iops, Throughput };
  return VolumeType === 'io1' || VolumeType === 'io2' ? { VolumeType, Iops } : { VolumeType };
}
