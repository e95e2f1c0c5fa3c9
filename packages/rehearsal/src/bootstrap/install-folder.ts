import { existsSync } from 'node:fs';
import { mkdir, readdir, rename, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';

/**
 * Creates `target` atomically, so that a killed installation leaves nothing under that name. `build` receives the path of a work folder,
 * and returns the finished folder inside it.
 */
export async function installFolder(target: string, build: (work: string) => Promise<string>): Promise<void> {
  await mkdir(dirname(target), { recursive: true });
  await removeAbandonedWork(dirname(target));
  const work = `${target}.part-${String(process.pid)}`;
  try {
    await rename(await build(work), target).catch((error: unknown) => {
      // A concurrent bootstrap may have finished first.
      if (!existsSync(target)) throw error;
    });
  } finally {
    await rm(work, { recursive: true, force: true });
  }
}

/** Removes the work folders of killed installations; those of running ones stay. */
async function removeAbandonedWork(folder: string): Promise<void> {
  for (const name of await readdir(folder)) {
    const pid = /\.part-(\d+)$/.exec(name)?.[1];
    if (pid !== undefined && (pid === String(process.pid) || !existsSync(`/proc/${pid}`)))
      await rm(join(folder, name), { recursive: true, force: true });
  }
}
