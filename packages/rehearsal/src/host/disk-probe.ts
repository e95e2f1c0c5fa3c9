import { type FileHandle, open, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { TrafficClock } from '@moult/operator/internal/traffic';
import { parties, type Wait } from './waits.js';

/** Interval between writes (ms). Members write forty times a second, so this adds little load. */
const everyMs = 250;

/** A write that takes longer than this (ms) counts as waiting for the host. An idle disk takes about a millisecond. */
const slowMs = 20;

const block = Buffer.alloc(4096, 'm');

/** Measures disk latency by syncing small writes to the disk that holds the volumes, and records the slow ones. */
export class DiskProbe {
  readonly #waits: Wait[] = [];
  readonly #over = new AbortController();
  readonly #writing: Promise<void>;

  /** `folder` must be on the disk that holds the volumes. */
  constructor(folder: string, clock: TrafficClock) {
    this.#writing = this.#write(folder, clock);
  }

  /** Stops the probe, and returns the slow writes. Never rejects. */
  async stop(): Promise<readonly Wait[]> {
    this.#over.abort();
    await this.#writing;
    return this.#waits;
  }

  async #write(folder: string, clock: TrafficClock): Promise<void> {
    const path = join(folder, 'disk-probe');
    try {
      await using file = await open(path, 'w');
      // Unlink the open file, so that nothing is left if this process is killed.
      await rm(path);
      await flush(file);
      while (!this.#over.signal.aborted) {
        const from = clock.now();
        await flush(file);
        const to = clock.now();
        if (to - from > slowMs) this.#waits.push({ who: parties.disk, from, to, ms: to - from });
        await sleep(everyMs, undefined, { signal: this.#over.signal }).catch(() => undefined);
      }
    } catch {
      // If the disk is not writable, no disk wait is recorded, so no delay is blamed on the disk.
    }
  }
}

/** Writes and syncs one block. It overwrites in place, because a file that does not grow needs no write to the file system's log. */
async function flush(file: FileHandle): Promise<void> {
  await file.write(block, 0, block.length, 0);
  await file.datasync();
}
