import { readFile, writeFile } from 'node:fs/promises';
import type { Found, Probe } from './probe.js';

const name = 'inotify limit';

/**
 * The `max_user_instances` limit of inotify that supports eighty local cloud instances; each runs systemd, which uses about six inotify
 * instances. Four concurrent test suites run about fifteen cloud instances. The default of 128 supports about twenty, and any further one
 * exits at boot without an error message.
 */
const enough = 512;

/** Checks and raises the inotify limit. `limit` is the kernel's file (proc_sys_fs(5)); a change lasts until the next boot. */
export const probeInotifyLimit = (limit: string) => async (): Promise<Probe> => {
  const now = await readInotifyLimit(limit);
  if (now === undefined || now >= enough) return found(now);
  const install = async (): Promise<Found> => {
    // A container may not change its host's kernel settings, so continue with the current limit.
    await writeFile(limit, String(enough)).catch(() => undefined);
    return found(await readInotifyLimit(limit));
  };
  return {
    kind: 'installable',
    name,
    what: `fs.inotify.max_user_instances=${String(enough)}, until the next boot`,
    install,
  };
};

/** The current limit; undefined if this kernel does not report one. */
async function readInotifyLimit(limit: string): Promise<number | undefined> {
  const text = await readFile(limit, 'utf8').catch(() => '');
  return /^\d+\s*$/.test(text) ? Number(text) : undefined;
}

function found(now: number | undefined): Found {
  const detail = now === undefined ? 'unknown' : `${String(now)} inotify instances`;
  return { kind: 'found', name, detail };
}
