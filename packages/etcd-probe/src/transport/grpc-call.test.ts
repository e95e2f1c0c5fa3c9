import { once } from 'node:events';
import { createServer, type ServerHttp2Stream } from 'node:http2';
import { type AddressInfo, connect } from 'node:net';
import { duplexPair } from 'node:stream';
import { expect, it, onTestFinished } from 'vitest';
import { callGrpc } from './grpc-call.js';
import type { GrpcAnswer } from './transport.js';

/** Makes one gRPC call to an HTTP/2 server over a stream that is no socket, as an SSH channel is none. */
async function calling(answer: (stream: ServerHttp2Stream, asked: Buffer) => void): Promise<GrpcAnswer> {
  const server = createServer();
  server.on('stream', (stream: ServerHttp2Stream) => {
    const chunks: Buffer[] = [];
    stream.on('error', () => undefined);
    stream.on('data', (chunk: Buffer) => chunks.push(chunk));
    stream.on('end', () => answer(stream, Buffer.concat(chunks)));
  });
  const [ours, theirs] = duplexPair();
  // The server gets a real socket: on any other stream, Node.js fails an assertion if it sends trailers after the client has left.
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const socket = connect((server.address() as AddressInfo).port, '127.0.0.1').on('error', () => undefined);
  socket.pipe(theirs).pipe(socket);
  onTestFinished(() => {
    socket.destroy();
    server.close();
  });
  const { signal } = new AbortController();
  const path = '/etcdserverpb.Maintenance/HashKV';
  return callGrpc(
    ours,
    { scheme: 'http', host: 'member', port: 2379 },
    { path, headers: {}, message: Uint8Array.from([8, 1]), signal },
  );
}

/** Sends a response with the gRPC status in its trailers. */
function answering(
  stream: ServerHttp2Stream,
  body: string,
  trailers: Readonly<Record<string, string>>,
): void {
  stream.respond({ ':status': 200, 'content-type': 'application/grpc' }, { waitForTrailers: true });
  stream.once('wantTrailers', () => stream.sendTrailers(trailers));
  stream.end(Buffer.from(body, 'hex'));
}

it('a call sends one framed message, and has the message of the answer', async () => {
  let sent = '';
  const answer = await calling((stream, asked) => {
    sent = asked.toString('hex');
    answering(stream, '00000000021007', { 'grpc-status': '0' });
  });
  expect(sent).toBe('00000000020801');
  expect(answer).toEqual({ status: 0, says: '', message: Buffer.from('1007', 'hex') });
});

it('a headers-only error is read, and its message is decoded', async () => {
  const answer = await calling((stream) =>
    stream.respond(
      { ':status': 200, 'grpc-status': '11', 'grpc-message': 'mvcc: required revision%3A compacted' },
      { endStream: true },
    ),
  );
  expect(answer).toEqual({
    status: 11,
    says: 'mvcc: required revision: compacted',
    message: new Uint8Array(),
  });
});

it.each<[string, string, Readonly<Record<string, string>>, string]>([
  ['half a message', '000000000510', { 'grpc-status': '0' }, 'the gRPC message is truncated'],
  ['no message at all', '', { 'grpc-status': '0' }, 'the gRPC message is truncated'],
  ['a compressed message', '01000000021007', { 'grpc-status': '0' }, 'the gRPC message is truncated'],
  ['an end without a status', '00000000021007', {}, 'the response is not a gRPC response'],
])('%s is no answer', async (_, body, trailers, because) => {
  await expect(calling((stream) => answering(stream, body, trailers))).rejects.toThrow(because);
});

it('a response may have 16 MiB, and one byte more is refused', async () => {
  const framed = (length: number): string => {
    const frame = Buffer.alloc(length);
    frame.writeUInt32BE(length - 5, 1);
    return frame.toString('hex');
  };
  const limit = 16 * 1024 * 1024;
  const ended = { 'grpc-status': '0' };
  const { message } = await calling((stream) => answering(stream, framed(limit), ended));
  expect(message.byteLength).toBe(limit - 5);
  await expect(calling((stream) => answering(stream, framed(limit + 1), ended))).rejects.toThrow(
    'longer than 16777216 bytes',
  );
});

it.each<[string, (stream: ServerHttp2Stream) => void]>([
  ['resets the stream', (stream) => stream.close(2)],
  ['closes the stream cleanly without a response', (stream) => stream.close(0)],
  ['breaks the connection', (stream) => stream.session?.destroy()],
])('a member that %s is detected as unreachable before the deadline', async (_, leave) => {
  await expect(calling(leave)).rejects.toThrow();
});
