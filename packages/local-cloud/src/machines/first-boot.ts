import { chmod, mkdir, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { bootStageFiles, type GuestFile } from '../guest/guest-files.js';
import { firstBootFolder } from './boot-script.js';
import { hostAptFiles } from './host-apt.js';

/** An image taken from a machine holds that machine's id; systemd makes a new one for an empty file. */
const blankId: GuestFile = { path: '/etc/machine-id', content: '', mode: 0o444 };

/** Leaves what a machine's first boot puts into its root file system; the engine itself takes 60 ms to put files there. */
export async function leaveForFirstBoot(
  bootDir: string,
  { keepsMachineId = false }: { readonly keepsMachineId?: boolean },
): Promise<void> {
  // What a root before this one was to get, and did not boot to get it.
  await endFirstBoot(bootDir);
  // An image from the store of an earlier version has that version's boot stages, which understand less user data.
  const files = [...(keepsMachineId ? [] : [blankId]), ...bootStageFiles(), ...(await hostAptFiles())];
  for (const { path, content, mode } of files) {
    const file = join(bootDir, firstBootFolder, path);
    await mkdir(dirname(file), { recursive: true });
    await writeFile(file, content);
    // Not as the process's umask has it.
    await chmod(file, mode);
  }
}

/** The machine has booted: what its guest changes from now on is the guest's. */
export async function endFirstBoot(bootDir: string): Promise<void> {
  await rm(join(bootDir, firstBootFolder), { recursive: true, force: true });
}
