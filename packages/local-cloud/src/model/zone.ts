/** Whether a region has this availability zone. In the local cloud, every region has six, `a` to `f`. */
export function hasZone(region: string, zone: string): boolean {
  return new RegExp(`^${region}[a-f]$`).test(zone);
}
