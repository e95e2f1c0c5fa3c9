import { setTimeout as sleep } from 'node:timers/promises';
import type { Laboratory } from '@moult/laboratory';
import { clusterValues } from '@moult/operator/internal';

/** Writes twice a second during `work`, and returns the longest time without an acknowledged write (ms). */
export async function measureDowntime(lab: Laboratory, work: () => Promise<unknown>): Promise<number> {
  await using opened = await lab.openForObservation();
  const members = clusterValues(lab.service, opened.reach);
  const times: number[] = [];
  const write = async (): Promise<void> => {
    await members.write(new Map([['moult/probe', String(times.length)]]));
    times.push(performance.now());
  };
  await write();
  const ended = new AbortController();
  const keepWriting = async (): Promise<void> => {
    while (!ended.signal.aborted) await Promise.allSettled([write(), sleep(500)]);
  };
  await Promise.all([work().finally(() => ended.abort()), keepWriting()]);
  await write();
  return Math.max(...times.map((at, index) => at - (times[index - 1] ?? at)));
}
