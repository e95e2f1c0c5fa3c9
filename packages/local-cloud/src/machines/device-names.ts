/** The name under which udev shows an EBS volume on Nitro: the volume id without its dash (EC2 user guide, "EBS volumes and NVMe"). */
export function byIdName(volumeId: string): string {
  return `nvme-Amazon_Elastic_Block_Store_${volumeId.replace('-', '')}`;
}

/** Normalizes a requested device name to a path in /dev; undefined if the name is invalid. */
export function deviceName(asked: string): string | undefined {
  const name = asked.replace(/^\/dev\//, '');
  return /^[a-z][a-z0-9]{1,15}$/.test(name) ? `/dev/${name}` : undefined;
}
