import { readFile } from 'node:fs/promises';
import { ignoreAbsence } from './engine.js';
import { runHostCommand } from './host-command.js';
import type { HostContext } from './host-context.js';
import { containerName } from './names.js';

/**
 * Runs a job while a container is paused and its file systems on a loop minor are synced, so that a slow copy is consistent. fsfreeze is
 * avoided because it would outlive a killed cloud and hold the device forever. The copy also includes unsynced writes, so it may contain
 * more than an EBS snapshot would, but never less.
 */
export async function runWhilePaused(
  host: HostContext,
  at: { readonly instanceId: string; readonly minor: number },
  job: () => Promise<void>,
): Promise<void> {
  const container = host.engine.getContainer(containerName(host.cloudId, at.instanceId));
  const facts = await ignoreAbsence(container.inspect());
  if (!facts?.State.Running) return job();
  const needsPause = !facts.State.Paused;
  if (needsPause) await container.pause();
  try {
    const mounts = mountsOf(await readFile(`/proc/${facts.State.Pid}/mountinfo`, 'utf8'), at.minor);
    // A symbolic link in the instance could redirect a mount path, but the only effect would be to sync another file system.
    for (const path of mounts) {
      await runHostCommand('sync', ['--file-system', `/proc/${facts.State.Pid}/root${path}`]);
    }
    await job();
  } finally {
    if (needsPause) await container.unpause();
  }
}

/** Extracts a loop device's mount points from /proc/PID/mountinfo, which escapes whitespace in octal. */
export function mountsOf(mountinfo: string, minor: number): string[] {
  return mountinfo
    .split('\n')
    .map((line) => line.split(' '))
    .filter((fields) => fields[2] === `7:${minor}`)
    .map((fields) =>
      (fields[4] ?? '').replaceAll(/\\([0-7]{3})/g, (_, octal: string) =>
        String.fromCharCode(Number.parseInt(octal, 8)),
      ),
    );
}
