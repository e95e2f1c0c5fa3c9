import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';

/** A proxy that refuses every request, so that builds stay off the publisher's servers and use the pinned jars. */
export interface RefusingProxy {
  readonly variables: Readonly<Record<string, string>>;
  close(): void;
}

/** Starts a refusing proxy on loopback. */
export async function startRefusingProxy(): Promise<RefusingProxy> {
  const server = createServer((socket) =>
    socket
      .on('error', () => undefined)
      .resume()
      .end('HTTP/1.1 502 Bad Gateway\r\n\r\n'),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  return { variables: { HTTPS_PROXY: `http://127.0.0.1:${String(port)}` }, close: () => void server.close() };
}
