import {
  type ClientRequest,
  request as httpRequest,
  type IncomingMessage,
  type RequestOptions,
} from 'node:http';
import type { Duplex } from 'node:stream';
import { type Address, printAddress } from './address.js';
import { DialAgent } from './dial-agent.js';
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
 * HTTP/1.1 to one member. It uses `node:http`, because the built-in `fetch` cannot use an existing stream. Reads through a stable `dial`
 * reuse connections. Safety rule: any other request opens its own, because a reused one may be broken, and it would be unknown whether the
 * request was sent.
 */
export function httpTransport(address: Address, options: HttpTransportOptions = {}): Transport {
  const connection = connectionOptions(address, options);
  return {
    label: options.label ?? printAddress(address),
    request: (asked) => {
      const { isRead = asked.method === 'GET' } = asked;
      const agent = isRead ? agentOf(connection) : undefined;
      return agent === undefined ? sendAlone(connection, asked) : sendKept(agent, connection, asked);
    },
  };
}

/** An unused connection is closed after this long (ms). It is longer than the pause between two observations. */
const idleMs = 10_000;

/** The open connections of each stable `dial`, by address and client identity. A replaced instance has another `dial`, and so none of them. */
const agents = new WeakMap<Dial, Map<string, DialAgent>>();

function agentOf(connection: ConnectionOptions): DialAgent | undefined {
  const { address, dial, tls } = connection;
  if (dial?.isStable !== true) return undefined;
  const known = agents.get(dial) ?? new Map<string, DialAgent>();
  const key = JSON.stringify([address, tls.ca, tls.cert]);
  // A connection outlives the request that opened it, so that request's signal does not apply.
  const connect = (): Promise<Duplex> => open(connection, new AbortController().signal, 'http/1.1');
  const agent = known.get(key) ?? new DialAgent(connect, idleMs);
  agents.set(dial, known.set(key, agent));
  return agent;
}

async function sendKept(
  agent: DialAgent,
  connection: ConnectionOptions,
  asked: TransportRequest,
): Promise<TransportAnswer> {
  const sent = httpRequest({ ...requestOptions(connection.address, asked, 'keep-alive'), agent });
  try {
    return await exchange(sent, asked);
  } catch (error) {
    if (!sent.reusedSocket) throw error;
    // The member may have closed its idle connections or restarted, so only a new connection shows whether it responds.
    agent.closeIdle();
    return sendAlone(connection, asked);
  }
}

async function sendAlone(connection: ConnectionOptions, asked: TransportRequest): Promise<TransportAnswer> {
  const stream = await open(connection, asked.signal, 'http/1.1');
  try {
    const options = requestOptions(connection.address, asked, 'close');
    return await exchange(httpRequest({ ...options, createConnection: () => stream }), asked);
  } catch (error) {
    stream.destroy();
    throw error;
  }
}

function requestOptions(
  { host, port }: Address,
  { method, path, signal, headers, body }: TransportRequest,
  connection: 'close' | 'keep-alive',
): RequestOptions {
  return { host, port, method, path, signal, headers: { ...headers, ...lengthOf(body), connection } };
}

/** The size of an upload's pieces. A link of 100 kbit/s still accepts one in five seconds. */
const pieceBytes = 64 * 1024;

function sendInPieces(sent: ClientRequest, body: Uint8Array, onSent: () => void): void {
  if (body.length === 0) sent.end();
  else
    sent.write(body.subarray(0, pieceBytes), (error) => {
      // The request also emits the error.
      if (error != null) return;
      onSent();
      sendInPieces(sent, body.subarray(pieceBytes), onSent);
    });
}

function exchange(sent: ClientRequest, { body, onSent }: TransportRequest): Promise<TransportAnswer> {
  return new Promise((resolve, reject) => {
    sent.once('response', (message) => resolve(answerOf(message)));
    sent.on('error', reject);
    if (onSent !== undefined && body instanceof Uint8Array) sendInPieces(sent, body, onSent);
    else sent.end(body ?? undefined);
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
