import { createConnection, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

/**
 * How long to wait for a reply (ms). An expected reply allows for a busy host and TCP backoff. A reply that must not arrive is awaited for
 * at least two transmission attempts.
 */
export const polling = { comes: 10_000, staysAway: 700 } as const;

/** An open echo connection, used to test whether packets still pass. */
export interface Line {
  answers(): Promise<boolean>;
  isSilent(): Promise<boolean>;
  close(): void;
}

/** Opens an echo connection from this host. */
export function line(address: string, port = 7000): Line {
  return lineOf(createConnection({ host: address, port }));
}

/** Wraps an open socket as an echo connection. */
export function lineOf(socket: Socket): Line {
  let seen = '';
  socket.setEncoding('utf8').on('data', (text: string) => (seen += text));
  socket.on('error', () => undefined);
  let count = 0;
  const answersWithin = async (ms: number): Promise<boolean> => {
    const word = `line-${(count += 1)}\n`;
    socket.write(word);
    for (let waited = 0; waited < ms; waited += 20) {
      if (seen.includes(word)) return true;
      await sleep(20);
    }
    return false;
  };
  return {
    answers: () => answersWithin(polling.comes),
    isSilent: async () => !(await answersWithin(polling.staysAway)),
    close: () => socket.destroy(),
  };
}
