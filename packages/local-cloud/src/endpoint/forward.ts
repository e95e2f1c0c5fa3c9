import { request, type IncomingMessage, type OutgoingHttpHeaders, type ServerResponse } from 'node:http';
import { once } from 'node:events';
import { pipeline } from 'node:stream/promises';

/** The part of a moto response that the call log needs. */
export interface Forwarded {
  readonly status: number;
  /** The beginning of the response body. */
  readonly head: string;
}

/** Headers that are not forwarded: hop-by-hop headers, and `Expect: 100-continue`, which Node.js has already answered. */
const hopByHop = new Set([
  'connection',
  'keep-alive',
  'proxy-connection',
  'te',
  'trailer',
  'upgrade',
  'expect',
]);

/** How many bytes of a response are kept for logging and for finding issued keys. Responses up to this size are sent in one write. */
const keptBytes = 64 * 1024;

/** Options for forwarding a request to moto. */
export interface Passing {
  /** The request body if it was already read, or undefined to stream it. */
  readonly body: Buffer | undefined;
  /** Set to `lost` by an injected fault: moto executes the request, but the client's connection is dropped instead of answered. */
  readonly answered?: 'yes' | 'lost';
}

/** Proxies a request to moto. Short responses are buffered and others are streamed, so that objects of any size pass. */
export async function forward(
  port: number,
  incoming: IncomingMessage,
  response: ServerResponse,
  { body, answered: answering = 'yes' }: Passing,
): Promise<Forwarded> {
  const upstream = request({
    host: '127.0.0.1',
    port,
    method: incoming.method,
    path: incoming.url,
    headers: headersFor(incoming, body),
  });
  // Abort the upstream request if the client disconnects.
  response.once('close', () => {
    if (!response.writableEnded) upstream.destroy();
  });
  const answered = once(upstream, 'response') as Promise<[IncomingMessage]>;
  if (body === undefined) pipeline(incoming, upstream).catch(() => upstream.destroy());
  else upstream.end(body);
  const [answer] = await answered;
  const status = answer.statusCode ?? 502;
  const head = collectHead(answer);
  if (answering === 'lost') {
    await once(answer.resume(), 'end');
    response.destroy();
    return { status, head: head().toString('utf8') };
  }
  const headers = Object.entries(answer.headers).filter(([name]) => !hopByHop.has(name));
  response.writeHead(status, Object.fromEntries(headers));
  if (Number(answer.headers['content-length'] ?? Infinity) <= keptBytes) {
    // Buffer a short response, which most are, and send it in one write instead of streaming it.
    await once(answer, 'end');
    response.end(head());
  } else await pipeline(answer, response);
  return { status, head: head().toString('utf8') };
}

/** Returns the upstream headers. Content-Length is recomputed, because a buffered body may have been rewritten. */
function headersFor(incoming: IncomingMessage, body: Buffer | undefined): OutgoingHttpHeaders {
  const headers = Object.fromEntries(
    Object.entries(incoming.headers).filter(([name]) => !hopByHop.has(name)),
  );
  if (body === undefined || headers['content-length'] === undefined) return headers;
  return { ...headers, 'content-length': body.length };
}

function collectHead(answer: IncomingMessage): () => Buffer {
  const chunks: Buffer[] = [];
  let size = 0;
  answer.on('data', (chunk: Buffer) => {
    if (size < keptBytes) chunks.push(chunk);
    size += chunk.length;
  });
  return () => Buffer.concat(chunks);
}
