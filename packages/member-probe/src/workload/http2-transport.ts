import { type ClientHttp2Session, connect, type IncomingHttpHeaders } from 'node:http2';
import type { Duplex } from 'node:stream';
import type { TransportAnswer, TransportRequest, Transport } from '../transport/transport.js';

/** HTTP/2 over one open connection, so that a burst of requests opens no further ones. If it closes, the caller needs a new transport. */
export function http2Transport(label: string, stream: Duplex): Transport {
  // The URL only sets the `:authority` header; the stream is already connected.
  const session = connect('https://localhost', { createConnection: () => stream });
  // Pending requests receive the error themselves, and later ones find the session closed.
  session.on('error', () => undefined);
  session.unref();
  return { label, request: (asked) => exchange(session, asked) };
}

function exchange(session: ClientHttp2Session, asked: TransportRequest): Promise<TransportAnswer> {
  const { method, path, headers, body, signal } = asked;
  return new Promise((resolve, reject) => {
    const call = session.request({ ':method': method, ':path': path, ...headers }, { signal });
    call.once('response', (head) => {
      const known = new Map(plain(head));
      // gRPC sends the status of a call in the trailers.
      call.once('trailers', (more: IncomingHttpHeaders) => {
        for (const [name, value] of plain(more)) known.set(name, value);
      });
      resolve({ status: Number(head[':status']), headers: known, body: call });
    });
    call.on('error', reject);
    // A closed connection emits neither a response nor an error.
    call.once('close', () => reject(new Error('the connection ended before an answer')));
    call.end(body ?? undefined);
  });
}

function plain(head: IncomingHttpHeaders): readonly (readonly [string, string])[] {
  return Object.entries(head).map(([name, value]) => [name, String(value)]);
}
