/** Returns the domain of a region's private DNS names. us-east-1 uses the legacy `ec2.internal`. */
export function privateDomain(region: string): string {
  return region === 'us-east-1' ? 'ec2.internal' : `${region}.compute.internal`;
}

/** EC2's private DNS name of an address: https://docs.aws.amazon.com/AWSEC2/latest/UserGuide/hostname-types.html */
export function hostnameFor(address: string, region: string): string {
  return `ip-${address.replaceAll('.', '-')}.${privateDomain(region)}`;
}
