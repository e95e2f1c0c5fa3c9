import { constants } from 'node:fs';
import { open, readdir, stat } from 'node:fs/promises';

/** A loop device's number as stat reports it: major 7, and the minor split as in Linux' makedev. */
export function loopRdev(minor: number): number {
  return (minor & 0xff) | (7 << 8) | ((minor & ~0xff) << 12);
}

/** Returns why a device is busy; undefined if nothing uses it. */
export async function useOf(device: string, minor: number): Promise<string | undefined> {
  if (await isClaimed(device)) return 'mounted';
  const pid = await openBy(minor);
  return pid === undefined ? undefined : `open in process ${pid}`;
}

/**
 * Whether the device is mounted or otherwise claimed, which makes an exclusive open fail. Scanning mount tables would miss the guest's own
 * mount namespaces.
 */
export async function isClaimed(device: string): Promise<boolean> {
  try {
    const handle = await open(device, constants.O_RDONLY | constants.O_EXCL);
    await handle.close();
    return false;
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'EBUSY') return true;
    throw error;
  }
}

/** Finds a process that has the device open, under any path. */
async function openBy(minor: number): Promise<number | undefined> {
  const pids = (await readdir('/proc')).filter((name) => /^\d+$/.test(name) && Number(name) !== process.pid);
  for (const pid of pids) {
    const files = await readdir(`/proc/${pid}/fd`).catch(() => []);
    const numbers = await Promise.all(
      files.map((file) =>
        stat(`/proc/${pid}/fd/${file}`).then(
          (facts) => (facts.isBlockDevice() ? facts.rdev : 0),
          () => 0,
        ),
      ),
    );
    if (numbers.includes(loopRdev(minor))) return Number(pid);
  }
  return undefined;
}
