import { chmod, mkdir, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { amiAptSources } from '../guest/apt-sources.js';
import { bootStageFiles, type GuestFile } from '../guest/guest-files.js';
import { firstBootFolder } from './boot-script.js';
import { readHostAptFiles } from './host-apt.js';
import type { MachineSpec } from './port.js';

/** An empty machine id, which makes systemd generate a new one instead of reusing the image's. */
const blankId: GuestFile = { path: '/etc/machine-id', content: '', mode: 0o444 };

/** Stages the files that a container's first boot copies into its root file system. Copying them through Docker would take 60 ms. */
export async function stageFirstBootFiles(
  bootDir: string,
  { keepsMachineId = false, amiSourcesOf }: Pick<MachineSpec, 'keepsMachineId' | 'amiSourcesOf'>,
): Promise<void> {
  // Remove files staged for a previous root that never booted.
  await endFirstBoot(bootDir);
  // Always install the current cloud-init replacement scripts, because a stored image may have older ones that support fewer user data
  // formats.
  const files = [
    ...(keepsMachineId ? [] : [blankId]),
    ...bootStageFiles(),
    ...(await readHostAptFiles()),
    ...(amiSourcesOf === undefined ? [] : amiAptSources(amiSourcesOf)),
  ];
  for (const { path, content, mode } of files) {
    const file = join(bootDir, firstBootFolder, path);
    await mkdir(dirname(file), { recursive: true });
    await writeFile(file, content);
    // Set the mode explicitly, because writeFile applies the umask.
    await chmod(file, mode);
  }
}

/** Removes the staged files after the first boot, so that later boots do not overwrite the guest's changes. */
export async function endFirstBoot(bootDir: string): Promise<void> {
  await rm(join(bootDir, firstBootFolder), { recursive: true, force: true });
}
