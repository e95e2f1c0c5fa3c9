import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo, Socket } from 'node:net';
import { vi } from 'vitest';

/** A test proxy on loopback that answers HTTP requests itself and refuses CONNECT tunnels. */
export interface TestProxy extends AsyncDisposable {
  /** The URL or `host:port` of every request. */
  readonly seen: readonly string[];
}

/** Starts the proxy and sets the proxy variables. Until it is disposed, direct requests fail without leaving the test. */
export async function onlyByProxy(answer: string): Promise<TestProxy> {
  const seen: string[] = [];
  const server = createServer(({ url = '' }, response) => {
    seen.push(url);
    response.end(answer);
  }).listen(0, '127.0.0.1');
  server.on('connect', ({ url = '' }: IncomingMessage, client: Socket) => {
    seen.push(url);
    client.end('HTTP/1.1 403 Forbidden\r\n\r\n');
  });
  await once(server, 'listening');
  const address = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  vi.stubEnv('HTTP_PROXY', address);
  vi.stubEnv('HTTPS_PROXY', address);
  vi.stubGlobal('fetch', () => Promise.reject(new Error('it was asked directly')));
  return {
    seen,
    [Symbol.asyncDispose]: async () => {
      vi.unstubAllEnvs();
      vi.unstubAllGlobals();
      server.closeAllConnections();
      server.close();
      await once(server, 'close');
    },
  };
}
