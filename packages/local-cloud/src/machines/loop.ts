import { existsSync } from 'node:fs';
import { readdir, readFile } from 'node:fs/promises';
import { errorMessage } from '../error-message.js';
import { HostCommandFailed, runHostCommand } from './host-command.js';

/** A loop device in use: its device path on the host and its backing file. */
export interface Loop {
  readonly device: string;
  readonly minor: number;
  readonly file: string;
}

/** Lists the host's loop devices that have a backing file. It reads sysfs, because `losetup` omits devices without a node in /dev. */
export async function listLoopDevices(): Promise<Loop[]> {
  const names = (await readdir('/sys/block')).filter((name) => /^loop\d+$/.test(name));
  const found: Loop[] = [];
  for (const minor of names.map((name) => Number(name.slice('loop'.length))).filter(isLoopBound)) {
    const text = await readFile(`${sysfsFolder(minor)}/loop/backing_file`, 'utf8').catch((error: unknown) => {
      // Another program has detached the device meanwhile.
      if (error instanceof Error && 'code' in error && (error.code === 'ENOENT' || error.code === 'ENODEV'))
        return '';
      throw error;
    });
    // The kernel appends " (deleted)" to a removed backing file.
    if (text !== '')
      found.push({ device: loopDevice(minor), minor, file: text.replace(/( \(deleted\))?\n$/, '') });
  }
  return found;
}

/** Whether the loop device exists and has a backing file. */
export function isLoopBound(minor: number): boolean {
  return existsSync(`${sysfsFolder(minor)}/loop`);
}

/** Creates the missing ones of these loop devices, in the kernel and in /dev. They last until the host reboots. */
export async function createLoops(minors: readonly number[]): Promise<void> {
  await createNode('/dev/loop-control', 'c', 10, 237);
  await Promise.all(
    minors.map(async (minor) => {
      if (!existsSync(sysfsFolder(minor))) await addKernelDevice(minor);
      await createNode(loopDevice(minor), 'b', 7, minor);
    }),
  );
}

/**
 * Node.js cannot call the ioctl LOOP_CTL_ADD. `losetup` calls it before it attaches a file, and the kernel then rejects /dev/null as that
 * file, which leaves an unused device.
 */
async function addKernelDevice(minor: number): Promise<void> {
  await runHostCommand('losetup', [loopDevice(minor), '/dev/null']).catch((cause: unknown) => {
    if (!existsSync(sysfsFolder(minor)))
      throw new Error(`Cannot create ${loopDevice(minor)}: ${errorMessage(cause)}`, { cause });
  });
}

/** Creates a missing device node. The kernel does so only on devtmpfs, and a container's /dev is a tmpfs. */
async function createNode(path: string, type: 'b' | 'c', major: number, minor: number): Promise<void> {
  if (existsSync(path)) return;
  await runHostCommand('mknod', ['-m', '600', path, type, String(major), String(minor)]).catch(
    (error: unknown) => {
      // Another cloud may have created the node meanwhile.
      if (!existsSync(path)) throw error;
    },
  );
}

/** Attaches a backing file to the first free one of an instance's loop devices, and returns its minor. Throws if all are in use. */
export async function bindFreeLoop(minors: readonly number[], file: string): Promise<number> {
  for (const minor of minors) {
    if (await bindLoop(minor, file)) return minor;
  }
  throw new Error(`All ${minors.length} attachments of this machine are in use.`);
}

/** Attaches a backing file to the given loop device. Returns false if the device is already in use. */
async function bindLoop(minor: number, file: string): Promise<boolean> {
  try {
    await runHostCommand('losetup', [loopDevice(minor), file]);
    return true;
  } catch (error) {
    if (error instanceof HostCommandFailed && /busy/i.test(error.stderr)) return false;
    throw error;
  }
}

/** Detaches the backing file. If the device is open, the kernel defers this until the last close. */
export async function unbindLoop(minor: number): Promise<void> {
  // A killed cloud's devices outlive a /dev on tmpfs.
  await createNode(loopDevice(minor), 'b', 7, minor);
  await runHostCommand('losetup', ['--detach', loopDevice(minor)]).catch((error: unknown) => {
    if (error instanceof HostCommandFailed && /No such (device|file)/.test(error.stderr)) return;
    throw error;
  });
}

/** Resizes a loop device to match its backing file. The kernel notifies the device's users. */
export async function followSize(minor: number): Promise<void> {
  await runHostCommand('losetup', ['--set-capacity', loopDevice(minor)]);
}

/** Returns the host's device path for a loop minor number. */
export function loopDevice(minor: number): string {
  return `/dev/loop${minor}`;
}

function sysfsFolder(minor: number): string {
  return `/sys/block/loop${minor}`;
}
