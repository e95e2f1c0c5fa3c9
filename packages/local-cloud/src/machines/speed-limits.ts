import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { cgroupOf, limitFiles, type SpeedLimit } from './speed-limit-files.js';

export type { SpeedLimit } from './speed-limit-files.js';

/** Applies volumes' I/O limits to the containers that they are attached to. */
export interface SpeedLimits {
  set(volumeId: string, limit: SpeedLimit | undefined, at: Place | undefined): Promise<void>;
  /** Applies a volume's limit after it was attached. */
  attached(volumeId: string, at: Place): Promise<void>;
  /** Lifts a volume's I/O limit after its detach, so that the next volume on the same loop device is not throttled. */
  detached(volumeId: string): Promise<void>;
  /** Reapplies limits after a boot, which creates new cgroups. */
  booted(instanceId: string, pid: number): Promise<void>;
  /** Forgets the process of a stopped container. */
  stopped(instanceId: string): void;
}

interface Place {
  readonly instanceId: string;
  readonly minor: number;
}

const cgroupRoot = '/sys/fs/cgroup';

/**
 * Creates per-device I/O throttling for containers, using `blkio.throttle` on cgroup v1 and `io.max` on v2. `hierarchies` is the cgroup
 * mount point.
 */
export function createSpeedLimits(version: 'v1' | 'v2', hierarchies: string = cgroupRoot): SpeedLimits {
  const limits = new Map<string, SpeedLimit>();
  const places = new Map<string, Place>();
  const pids = new Map<string, number>();

  const apply = async ({ instanceId, minor }: Place, limit: SpeedLimit | undefined): Promise<void> => {
    const pid = pids.get(instanceId);
    if (pid === undefined) return;
    const path = cgroupOf(await readFile(`/proc/${pid}/cgroup`, 'utf8'), version);
    if (path === undefined) throw new Error(noBlockCgroups);
    const root = join(hierarchies, version === 'v1' ? 'blkio' : '', path);
    // On v2, limits cover descendant cgroups. On v1 they must also be written to each group that systemd created.
    for (const folder of version === 'v1' ? await withSubfolders(root) : [root]) {
      for (const [file, line] of limitFiles(version, minor, limit)) await write(join(folder, file), line);
    }
  };

  return {
    set: async (volumeId, limit, at) => {
      // Check kernel support first, so that attached and detached volumes fail with the same error.
      if (limit !== undefined && !(await hasBlockCgroups(version, hierarchies))) {
        throw new Error(noBlockCgroups);
      }
      if (at !== undefined) await apply(at, limit);
      if (limit === undefined) limits.delete(volumeId);
      else limits.set(volumeId, limit);
      if (at !== undefined) places.set(volumeId, at);
    },
    attached: async (volumeId, at) => {
      places.set(volumeId, at);
      const limit = limits.get(volumeId);
      if (limit !== undefined) await apply(at, limit);
    },
    detached: async (volumeId) => {
      const at = places.get(volumeId);
      places.delete(volumeId);
      // Ignore failures: if the container is gone, so are its cgroup and the limit.
      if (at !== undefined && limits.has(volumeId)) await apply(at, undefined).catch(() => undefined);
    },
    booted: async (instanceId, pid) => {
      pids.set(instanceId, pid);
      for (const [volumeId, place] of places) {
        const limit = limits.get(volumeId);
        if (limit !== undefined && place.instanceId === instanceId) await apply(place, limit);
      }
    },
    stopped: (instanceId) => void pids.delete(instanceId),
  };
}

const noBlockCgroups = 'This kernel has no cgroups for block devices, so volumes cannot be throttled.';

/** Whether the kernel can throttle block devices by cgroup: `blkio.throttle` files on v1, the `io` controller on v2. */
export async function hasBlockCgroups(
  version: 'v1' | 'v2',
  hierarchies: string = cgroupRoot,
): Promise<boolean> {
  if (version === 'v1') {
    const files = await readdir(join(hierarchies, 'blkio')).catch((): string[] => []);
    return files.includes('blkio.throttle.read_bps_device');
  }
  const controllers = await readFile(join(hierarchies, 'cgroup.controllers'), 'utf8').catch(() => '');
  return controllers.trim().split(' ').includes('io');
}

async function withSubfolders(root: string): Promise<string[]> {
  const entries = await readdir(root, { withFileTypes: true });
  const below = await Promise.all(
    entries.filter((entry) => entry.isDirectory()).map((entry) => withSubfolders(join(root, entry.name))),
  );
  return [root, ...below.flat()];
}

async function write(file: string, line: string): Promise<void> {
  await writeFile(file, line).catch((cause: unknown) => {
    throw new Error(`This host cannot slow a volume: ${file} cannot be written.`, { cause });
  });
}
