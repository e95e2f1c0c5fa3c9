import { connect } from 'node:net';
import { pollUntil } from '../until.js';

/** Measures how long an action takes, in milliseconds. */
export async function measureDuration(act: () => Promise<unknown>): Promise<number> {
  const started = performance.now();
  await act();
  return performance.now() - started;
}

/** Returns the median, or the lower middle value for an even count. */
export function median(values: readonly number[]): number {
  return [...values].sort((a, b) => a - b)[Math.floor((values.length - 1) / 2)] ?? Number.NaN;
}

/**
 * Waits for the SSH banner, since a TCP connect alone proves nothing. Packets to an instance that is not up yet are dropped, as on EC2, and
 * TCP retransmits only after a second, so it uses many short attempts.
 */
export async function waitForSshBanner(host: string): Promise<void> {
  const greeted = async (): Promise<true | undefined> => (await receivesBanner(host)) || undefined;
  if ((await pollUntil(greeted, { everyMs: 10, withinMs: 60_000 })) === undefined)
    throw new Error(`no SSH banner from ${host}`);
}

function receivesBanner(host: string): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host, port: 22, timeout: 20 });
    const end = (found: boolean) => {
      socket.destroy();
      resolve(found);
    };
    socket.on('connect', () => socket.setTimeout(1000));
    socket.on('data', (chunk) => end(chunk.toString().startsWith('SSH-')));
    socket.on('error', () => end(false)).on('timeout', () => end(false));
  });
}
