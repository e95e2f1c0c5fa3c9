/** Letters AWS recommends for data volumes: https://docs.aws.amazon.com/AWSEC2/latest/UserGuide/device_naming.html */
const letters = 'fghijklmnop';

/**
 * A free device name, or null if all are taken. `/dev/sdf` and `/dev/xvdf` count as the same name. The choice is irrelevant to the
 * instance, which finds volumes by id.
 */
export function freeDeviceName(taken: readonly string[]): string | null {
  const used = new Set(taken.map((name) => name.replace('/dev/xvd', '/dev/sd')));
  const names = Array.from(letters, (letter) => `/dev/sd${letter}`);
  return names.find((name) => !used.has(name)) ?? null;
}
