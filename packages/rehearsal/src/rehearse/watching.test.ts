import { EventEmitter } from 'node:events';
import { expect, test } from 'vitest';
import type { FromClients, ToClients } from '../clients/messages.js';
import { startWatching, type WatchingParts } from './watching.js';

const reached = { unit: 'bytes', aimPerSecond: 100, reachedPerSecond: 100, lastError: null } as const;

/** A child process that begins at once, and records its messages. */
function createProcess() {
  const heard: ToClients[] = [];
  const child = Object.assign(new EventEmitter(), {
    connected: true,
    send: (message: ToClients) => {
      heard.push(message);
      const answer: FromClients =
        message.kind === 'stop' ? { kind: 'load-ended', load: reached } : { kind: 'begun' };
      setImmediate(() => child.emit('message', answer));
    },
  });
  return { heard, child, died: new Promise<never>(() => undefined), [Symbol.dispose]: () => undefined };
}

test("a heavy load on the local cloud is stopped if the host's disk is full", async () => {
  const load = createProcess();
  // The file system of /proc has no free blocks.
  const local = { callLogPath: '/proc/calls', machines: () => [] };
  const parts = { watch: {}, clients: createProcess(), load, local, signal: new AbortController().signal };
  const route = { description: { nodes: [] } } as unknown as Parameters<typeof startWatching>[0];
  using _ = await startWatching(route, parts as unknown as WatchingParts);
  await expect
    .poll(() => load.heard, { timeout: 10_000 })
    .toEqual([{ kind: 'begin-load', order: { route, cloud: 'local' } }, { kind: 'stop' }]);
});
