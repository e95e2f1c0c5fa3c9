import { once } from 'node:events';
import { createServer, request, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';

/**
 * A point in the `nth` call (default: the first) of an API action: before the cloud receives it, or after it has taken effect and before
 * the caller gets the response.
 */
export interface CallPoint {
  readonly action: string;
  readonly when: 'before' | 'after';
  readonly nth?: number;
}

/** A proxy for the cloud's API that kills the caller at one call. */
export interface CallKiller extends AsyncDisposable {
  readonly endpoint: string;
}

/**
 * Starts a proxy that forwards every call, except at `point`, where it calls `kill` and sends no response. This is exact, whereas a signal
 * sent at the start of a step may arrive anywhere in that step.
 */
export async function callKiller(cloud: string, point: CallPoint, kill: () => void): Promise<CallKiller> {
  let seen = 0;
  const pass = async (from: IncomingMessage, to: ServerResponse): Promise<void> => {
    const body = await buffer(from);
    const named = new URLSearchParams(body.toString()).get('Action') === point.action;
    if (named) seen += 1;
    const hit = named && seen === (point.nth ?? 1);
    if (hit && point.when === 'before') {
      kill();
      to.destroy();
      return;
    }
    const call = request(new URL(from.url ?? '/', cloud), { method: from.method, headers: from.headers });
    call.end(body);
    const [answer] = (await once(call, 'response')) as [IncomingMessage];
    const content = await buffer(answer);
    if (hit) {
      kill();
      to.destroy();
      return;
    }
    to.writeHead(answer.statusCode ?? 500, answer.headers).end(content);
  };
  const server = createServer((from, to) => {
    pass(from, to).catch(() => to.destroy());
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  return {
    endpoint: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    [Symbol.asyncDispose]: async () => {
      server.closeAllConnections();
      server.close();
      await once(server, 'close');
    },
  };
}
