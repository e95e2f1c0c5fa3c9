import { z } from 'zod';
import { HostCommandFailed, hostCommand } from './host-command.js';

/** A loop device in use: its device path on the host and its backing file. */
export interface Loop {
  readonly device: string;
  readonly minor: number;
  readonly file: string;
}

const listSchema = z.object({
  loopdevices: z.array(z.object({ name: z.string(), 'back-file': z.string().nullable() })),
});

/** Lists the host's loop devices that have a backing file. */
export async function loops(): Promise<Loop[]> {
  const text = await hostCommand('losetup', ['--list', '--json', '--output', 'NAME,BACK-FILE']);
  if (text.trim() === '') return [];
  return listSchema.parse(JSON.parse(text)).loopdevices.map((one) => ({
    device: one.name,
    minor: Number(one.name.replace('/dev/loop', '')),
    // The kernel appends " (deleted)" to a removed backing file.
    file: (one['back-file'] ?? '').replace(/ \(deleted\)$/, ''),
  }));
}

/** Attaches a backing file to the given loop device. Returns false if the device is already in use. */
export async function bindLoop(minor: number, file: string): Promise<boolean> {
  try {
    await hostCommand('losetup', [loopDevice(minor), file]);
    return true;
  } catch (error) {
    if (error instanceof HostCommandFailed && /busy/i.test(error.stderr)) return false;
    throw error;
  }
}

/** Detaches the backing file. If the device is open, the kernel defers this until the last close. */
export async function unbindLoop(minor: number): Promise<void> {
  await hostCommand('losetup', ['--detach', loopDevice(minor)]).catch((error: unknown) => {
    if (error instanceof HostCommandFailed && /No such (device|file)/.test(error.stderr)) return;
    throw error;
  });
}

/** Resizes a loop device to match its backing file. The kernel notifies the device's users. */
export async function followSize(minor: number): Promise<void> {
  await hostCommand('losetup', ['--set-capacity', loopDevice(minor)]);
}

/** Returns the host's device path for a loop minor number. */
export function loopDevice(minor: number): string {
  return `/dev/loop${minor}`;
}
