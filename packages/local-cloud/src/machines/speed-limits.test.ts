import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, expect, test } from 'vitest';
import { createSpeedLimits } from './speed-limits.js';

let directory: string | undefined;
afterEach(async () => {
  if (directory !== undefined) await rm(directory, { recursive: true });
  directory = undefined;
});

/** Creates a fake cgroup mount directory with one file in it. */
async function hierarchies(file: string, text = ''): Promise<string> {
  directory = await mkdtemp(join(tmpdir(), 'local-cloud-test-'));
  await mkdir(dirname(join(directory, file)), { recursive: true });
  await writeFile(join(directory, file), text);
  return directory;
}

const slow = { bytesPerSecond: 1000 };

test.each([
  ['v1', 'blkio/blkio.weight', ''],
  ['v2', 'cgroup.controllers', 'cpu memory pids\n'],
] as const)(
  '%s: without kernel support, a limit is refused whether or not the volume is attached',
  async (version, file, text) => {
    const limits = createSpeedLimits(version, await hierarchies(file, text));
    await limits.booted('i-1', process.pid);
    for (const at of [undefined, { instanceId: 'i-1', minor: 256 }]) {
      await expect(limits.set('vol-1', slow, at)).rejects.toThrow('volumes cannot be throttled');
    }
    // Removing an I/O limit must succeed even if the kernel cannot throttle block devices.
    await limits.set('vol-1', undefined, undefined);
  },
);

test.each([
  ['v1', 'blkio/blkio.throttle.read_bps_device', ''],
  ['v2', 'cgroup.controllers', 'cpu io memory\n'],
] as const)(
  "%s: with kernel support, a detached volume's limit is kept for its next attachment",
  async (version, file, text) => {
    await createSpeedLimits(version, await hierarchies(file, text)).set('vol-1', slow, undefined);
  },
);
