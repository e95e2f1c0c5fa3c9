import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import {
  createServer as createTcpServer,
  type AddressInfo,
  type Server as TcpServer,
  type Socket,
} from 'node:net';
import type { Relay } from '../link/relay.js';

/** A request handler, which always responds and never throws. */
export type Handler = (exchange: Exchange) => Promise<void>;

/** A request in progress, with its response. */
export interface Exchange {
  readonly incoming: IncomingMessage;
  readonly response: ServerResponse;
  readonly url: URL;
  readonly requestId: string;
}

/** A listening endpoint. */
export interface Endpoint {
  readonly port: number;
  readonly url: string;
  /** A second port, whose connections are never relayed. */
  readonly directPort: number;
  /** Passes new connections to `port` through a relay; undefined ends that. */
  relayThrough(relay: Relay | undefined): void;
  /** Installs the handler. Earlier requests get 503, because the port must be known before the cloud can be assembled. */
  serve(handler: Handler): void;
  [Symbol.asyncDispose](): Promise<void>;
}

/**
 * The idle and header timeouts of connections (ms). A client sees a reset if the server closes a connection just as it is reused, which
 * happened often with Node's default of 5 s, a common polling interval. The header timeout must be the longer one, or it would close idle
 * connections first.
 */
export const polling: { readonly keepAliveTimeout: number; readonly headersTimeout: number } = {
  keepAliveTimeout: 65_000,
  headersTimeout: 70_000,
};

/** Listens on loopback only, because this API starts containers as root. */
export async function listen(port: number): Promise<Endpoint> {
  let handler: Handler | undefined;
  const server = createServer(polling, (incoming, response) => {
    const url = parseUrl(incoming.url);
    if (handler === undefined || url === undefined) {
      response.writeHead(handler === undefined ? 503 : 400).end();
      return;
    }
    void handler({ incoming, response, url, requestId: randomUUID() });
  });
  const directPort = await listenOn(server, 0);
  let relay: Relay | undefined;
  const clients = new Set<Socket>();
  const front = createTcpServer({ allowHalfOpen: true, noDelay: true }, (client) => {
    clients.add(client.once('close', () => clients.delete(client)));
    if (relay === undefined) server.emit('connection', client);
    else relay(client, { host: '127.0.0.1', port: directPort });
  });
  const frontPort = await listenOn(front, port).catch(async (cause: unknown) => {
    await close(server);
    throw cause;
  });
  return {
    port: frontPort,
    url: `http://127.0.0.1:${frontPort}`,
    directPort,
    relayThrough: (next) => (relay = next),
    serve: (next) => (handler = next),
    [Symbol.asyncDispose]: () => {
      front.close();
      for (const client of clients) client.destroy();
      return close(server);
    },
  };
}

async function listenOn(server: TcpServer, port: number): Promise<number> {
  await once(server.listen(port, '127.0.0.1'), 'listening').catch((cause: unknown) => {
    throw new Error(whyNotListening(port, cause), { cause });
  });
  return (server.address() as AddressInfo).port;
}

function whyNotListening(port: number, cause: unknown): string {
  const code = cause instanceof Error && 'code' in cause ? cause.code : undefined;
  if (code === 'EADDRINUSE')
    return `Port ${port} of 127.0.0.1 is in use; choose another, or 0 for a free one.`;
  return `The endpoint cannot listen on port ${port} of 127.0.0.1: ${String(cause)}`;
}

function parseUrl(path: string | undefined): URL | undefined {
  return URL.canParse(path ?? '', 'http://localhost') ? new URL(path ?? '', 'http://localhost') : undefined;
}

async function close(server: Server): Promise<void> {
  if (!server.listening) return;
  server.close();
  server.closeAllConnections();
  await once(server, 'close');
}
