import { mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { createLoops, isLoopBound } from './loop.js';

/**
 * Reserves loop device numbers (minors) for each container.
 * Docker cannot grant a running container access to more devices, so each gets its own range at creation, and a volume uses one of them
 * while attached. Access to all loop devices would expose every volume on the host.
 */
export interface MinorStore {
  /**
   * Returns the container's minors. The first call reserves them and creates their devices, which must exist before the container starts:
   * runc 1.1.5 (Debian 12) omits devices that sysfs lacks from systemd's allow list, and on cgroup v2 systemd enforces that list at the next
   * update or reload. See https://github.com/opencontainers/runc/pull/3845.
   */
  reserve(instanceId: string): Promise<readonly number[]>;
  release(instanceId: string): Promise<void>;
  releaseAll(): Promise<void>;
}

/** The maximum number of volumes attached to one instance. On EC2, Nitro instances share 28 attachments between volumes and interfaces. */
export const minorsPerMachine = 16;

/** The first minor to reserve. Lower ones are left for the host's own programs. */
const firstMinor = 256;

/**
 * The number of ranges of loop device numbers that can be reserved, one per container. It limits both the search for a free range and the
 * device nodes left in /dev (4096).
 */
const blocks = 256;

/** Returns the loop device minors in a reserved block. */
export function minorsOf(block: number): number[] {
  return Array.from(
    { length: minorsPerMachine },
    (_, index) => firstMinor + block * minorsPerMachine + index,
  );
}

/** Creates the store of loop minor reservations. Each is a file created with O_EXCL in a directory that all clouds on the host share. */
export function createMinorStore(registryDir: string, cloudId: string): MinorStore {
  const directory = join(registryDir, 'minors');
  const mine = new Map<string, number>();

  const take = async (instanceId: string): Promise<number> => {
    await mkdir(directory, { recursive: true, mode: 0o700 });
    const taken = new Set(await readdir(directory));
    for (let block = 0; block < blocks; block += 1) {
      // The kernel gives unused devices to the host's own programs too, whose files the container must not open.
      if (taken.has(String(block)) || minorsOf(block).some(isLoopBound)) continue;
      if (await claim(join(directory, String(block)), cloudId)) {
        mine.set(instanceId, block);
        return block;
      }
    }
    throw new Error(`All ${blocks * minorsPerMachine} loop devices are reserved by the clouds of this host.`);
  };

  return {
    reserve: async (instanceId) => {
      const minors = minorsOf(mine.get(instanceId) ?? (await take(instanceId)));
      await createLoops(minors);
      return minors;
    },
    release: async (instanceId) => {
      const block = mine.get(instanceId);
      if (block === undefined) return;
      mine.delete(instanceId);
      await rm(join(directory, String(block)), { force: true });
    },
    releaseAll: async () => {
      mine.clear();
      for (const block of await readReservedBlocks(registryDir, cloudId))
        await rm(join(directory, String(block)), { force: true });
    },
  };
}

/** Reads a cloud's reserved blocks from the registry, so that a dead cloud can be cleaned up. */
async function readReservedBlocks(registryDir: string, cloudId: string): Promise<number[]> {
  const directory = join(registryDir, 'minors');
  const names = await readdir(directory).catch(() => []);
  const owners = await Promise.all(
    names.map((name) => readFile(join(directory, name), 'utf8').catch(() => '')),
  );
  return names.filter((_, index) => owners[index] === cloudId).map(Number);
}

async function claim(file: string, cloudId: string): Promise<boolean> {
  return writeFile(file, cloudId, { flag: 'wx' }).then(
    () => true,
    (error: unknown) => {
      if (error instanceof Error && 'code' in error && error.code === 'EEXIST') return false;
      throw error;
    },
  );
}
