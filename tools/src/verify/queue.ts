import { exclusive } from './locks.js';

/** The scheduling constraints of a job. */
export interface Queued {
  readonly name: string;
  /** Names of jobs that must finish first. Names that are not in the queue are ignored. */
  readonly after?: readonly string[];
  /** Jobs that share a lock never run at the same time. */
  readonly locks?: readonly string[];
}

/** The first waiting job that may start now. */
function nextJob<T extends Queued>(waiting: readonly T[], running: readonly T[]): T | undefined {
  const unfinished = new Set([...waiting, ...running].map(({ name }) => name));
  const held = new Set(running.flatMap(({ locks = [] }) => locks));
  if (held.has(exclusive)) return undefined;
  const isFree = (lock: string): boolean => (lock === exclusive ? running.length === 0 : !held.has(lock));
  return waiting.find(
    ({ after = [], locks = [] }) => !after.some((name) => unfinished.has(name)) && locks.every(isFree),
  );
}

/**
 * Runs all jobs in order of priority, at most `lanes` at a time.
 * Throws if the remaining jobs wait for each other.
 */
export async function runQueue<T extends Queued>(
  jobs: readonly T[],
  lanes: number,
  run: (job: T) => Promise<void>,
): Promise<void> {
  const waiting = [...jobs];
  const running = new Map<T, Promise<void>>();
  while (waiting.length + running.size > 0) {
    const job = running.size < lanes ? nextJob(waiting, [...running.keys()]) : undefined;
    if (job !== undefined) {
      waiting.splice(waiting.indexOf(job), 1);
      running.set(
        job,
        run(job).then(() => void running.delete(job)),
      );
    } else if (running.size > 0) await Promise.race(running.values());
    else throw new Error(`These jobs wait for each other: ${waiting.map(({ name }) => name).join(', ')}`);
  }
}
