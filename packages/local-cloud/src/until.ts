import { setTimeout as sleep } from 'node:timers/promises';

/** Polls every `everyMs` milliseconds until the probe returns a value. Returns undefined after `withinMs`. */
export async function pollUntil<T>(
  probe: () => Promise<T | undefined>,
  limits: { readonly everyMs: number; readonly withinMs: number },
): Promise<T | undefined> {
  const deadline = performance.now() + limits.withinMs;
  for (;;) {
    const answer = await probe();
    if (answer !== undefined || performance.now() >= deadline) return answer;
    await sleep(limits.everyMs);
  }
}
