import { request as httpRequest, type IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { type Address, printAddress } from './address.js';
import { type Dial, open, type Tls, type ConnectionOptions } from './dial.js';
import type { Transport, TransportAnswer, TransportRequest } from './transport.js';

/** How to reach a member other than by a plain connection to its address. */
export interface HttpTransportOptions {
  /** Replaces the TCP connection. The address then only names the host in requests and in the TLS handshake. */
  readonly dial?: Dial;
  /** The member's name in messages. Default: its address. */
  readonly label?: string;
  /** The CA and the client certificate for `https`. */
  readonly tls?: Tls;
}

/** How a transport connects to its member. */
export function connectionOptions(address: Address, { dial, tls }: HttpTransportOptions): ConnectionOptions {
  return { address, dial, tls: tls ?? {} };
}

/**
 * HTTP/1.1 to one member. It uses `node:http`, because Node.js 20's `fetch` cannot use an existing stream. Each request opens its own
 * connection: a reused one may lead to a replaced member, and it would be unknown whether the request was sent.
 */
export function httpTransport(address: Address, options: HttpTransportOptions = {}): Transport {
  const connection = connectionOptions(address, options);
  return {
    label: options.label ?? printAddress(address),
    request: async (asked) => {
      const stream = await open(connection, asked.signal, 'http/1.1');
      return exchange(stream, address, asked).catch((error: unknown) => {
        stream.destroy();
        throw error;
      });
    },
  };
}

function exchange(
  stream: Duplex,
  { host, port }: Address,
  asked: TransportRequest,
): Promise<TransportAnswer> {
  return new Promise((resolve, reject) => {
    const sent = httpRequest({
      createConnection: () => stream,
      host,
      port,
      method: asked.method,
      path: asked.path,
      signal: asked.signal,
      headers: { ...asked.headers, ...lengthOf(asked.body), connection: 'close' },
    });
    sent.once('response', (message) => resolve(answerOf(message)));
    sent.on('error', reject);
    sent.end(asked.body ?? undefined);
  });
}

/** Wraps a response of `node:http`; the body is not read. */
export function answerOf(message: IncomingMessage): TransportAnswer {
  const headers = Object.entries(message.headers).map(([name, value]): [string, string] => [
    name,
    Array.isArray(value) ? value.join(', ') : (value ?? ''),
  ]);
  return { status: message.statusCode ?? 0, headers: new Map(headers), body: message };
}

/** Sets Content-Length, which Node.js omits for DELETE, so that the server does not ignore the body. */
function lengthOf(body: TransportRequest['body']): Readonly<Record<string, string>> {
  return body === null ? {} : { 'content-length': String(Buffer.byteLength(body)) };
}
