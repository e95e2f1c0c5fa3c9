import type {
  EbsBlockDevice,
  LaunchTemplateBlockDeviceMapping,
  RunInstancesCommandInput,
  Volume,
} from '@aws-sdk/client-ec2';

/** The baseline performance of gp3 (EBS user guide, "General Purpose SSD volumes"). */
const gp3 = { iops: 3_000, throughput: 125 };

/**
 * Carries a root volume's manually changed size, performance or type over to the next launch. An image that needs more space still gets it.
 * `rootGiB` is the image's root volume size, if known. Pure.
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
  // Set every field of the root device, because a block device mapping in a launch request replaces the template's mapping for that device
  // entirely.
  const disk = { Encrypted, DeleteOnTermination, KmsKeyId, VolumeSize, ...speedOf(volume) };
  return { BlockDeviceMappings: [{ DeviceName, Ebs: disk }] };
}

/**
 * Whether a root volume's type or performance differs from the launch template's. False if the template sets no type, because the type then
 * came from the image and a change cannot be detected.
 */
function isOther({ VolumeType, Iops = 0, Throughput = 0 }: Volume, template: EbsBlockDevice): boolean {
  if (template.VolumeType === undefined) return false;
  if (VolumeType !== template.VolumeType) return true;
  if (VolumeType !== 'gp3') return false;
  return Iops > (template.Iops ?? gp3.iops) || Throughput > (template.Throughput ?? gp3.throughput);
}

/** A volume's type, with IOPS and throughput for the types that accept them. */
export function speedOf({ VolumeType, Iops, Throughput }: Volume): EbsBlockDevice {
  if (VolumeType === 'gp3') return { VolumeType, Iops, Throughput };
  return VolumeType === 'io1' || VolumeType === 'io2' ? { VolumeType, Iops } : { VolumeType };
}
