import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { type AddressInfo, connect, type Socket } from 'node:net';

/** A loopback forward proxy that reaches only servers that the test has started. */
export interface TestProxy extends AsyncDisposable {
  readonly url: string;
  /** The requests that it received: `GET http://…` for plain ones, `CONNECT host:port` for tunnels. */
  readonly seen: readonly string[];
}

/**
 * Starts a test proxy. `answer` responds to plain HTTP requests. CONNECT tunnels always lead to a loopback port, whichever host was
 * requested.
 */
export async function startProxy(
  answer: (request: IncomingMessage, response: ServerResponse) => void,
  tunnelTo?: number,
): Promise<TestProxy> {
  const seen: string[] = [];
  const sockets = new Set<Socket>();
  const keep = (socket: Socket): void => {
    sockets.add(socket);
    socket.on('error', () => undefined);
  };
  const server = createServer((request, response) => {
    seen.push(`${request.method ?? ''} ${request.url ?? ''}`);
    answer(request, response);
  });
  server.on('connection', keep);
  server.on('connect', ({ url = '' }: IncomingMessage, client: Socket) => {
    seen.push(`CONNECT ${url}`);
    if (tunnelTo === undefined) {
      client.end('HTTP/1.1 403 Forbidden\r\n\r\n');
      return;
    }
    const target = connect(tunnelTo, '127.0.0.1', () => {
      client.write('HTTP/1.1 200 Connection established\r\n\r\n');
      client.pipe(target).pipe(client);
    });
    keep(target);
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  return {
    url: `http://127.0.0.1:${String((server.address() as AddressInfo).port)}`,
    seen,
    [Symbol.asyncDispose]: async () => {
      for (const socket of sockets) socket.destroy();
      await new Promise((resolve) => server.close(resolve));
    },
  };
}
