import { readFileSync } from 'node:fs';

/** Polling interval (ms). A booting instance allocates its memory over several seconds. */
const everyMs = 1_000;

/** Tracks the host's available memory, which the instances, the clients and this process share. */
export interface HostMemory extends Disposable {
  /** The minimum available memory (bytes); null if the host does not report it. */
  readonly leastBytes: () => number | null;
}

/** Polls the available memory until disposed. */
export function watchMemory(): HostMemory {
  let least: number | null = null;
  const observe = (): void => {
    const now = readAvailableMemory();
    if (now !== null) least = Math.min(least ?? now, now);
  };
  observe();
  const timer = setInterval(observe, everyMs).unref();
  return { leastBytes: () => least, [Symbol.dispose]: () => clearInterval(timer) };
}

function readAvailableMemory(): number | null {
  try {
    return parseAvailableMemory(readFileSync('/proc/meminfo', 'utf8'));
  } catch {
    // Only Linux has /proc/meminfo.
    return null;
  }
}

/** Parses the memory available without swapping (bytes). See MemAvailable, in KiB, in proc_meminfo(5). Pure. */
export function parseAvailableMemory(meminfo: string): number | null {
  const [, kib] = /^MemAvailable:\s+(\d+) kB$/m.exec(meminfo) ?? [];
  return kib === undefined ? null : Number(kib) * 1024;
}
