import { createServer, type Http2Server, type ServerHttp2Session } from 'node:http2';
import { type AddressInfo, connect } from 'node:net';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { neverSent } from './member-requests.js';
import type { Transport } from '../transport/transport.js';
import { http2Transport } from './http2-transport.js';

let server: Http2Server;
let sessions: ServerHttp2Session[];
let transport: Transport;

beforeEach(async () => {
  sessions = [];
  server = createServer((request, response) => {
    if (request.url === '/silent') return;
    response.writeHead(418, { 'x-kind': 'pot' });
    response.addTrailers({ 'x-end': 'empty' });
    setTimeout(() => response.end(`${request.method} ${request.url}`), 20);
  });
  server.on('session', (session) => sessions.push(session));
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as AddressInfo;
  transport = http2Transport('kv-1', connect({ host: '127.0.0.1', port }));
});

afterEach(() => {
  for (const session of sessions) session.destroy();
  server.close();
});

const never = new AbortController().signal;

async function ask(path: string, signal = never): Promise<string> {
  const asked = { method: 'POST' as const, path, headers: { 'x-a': 'b' }, body: '{}', signal };
  const { status, headers, body } = await transport.request(asked);
  const parts: Uint8Array[] = [];
  for await (const part of body) parts.push(part);
  expect(headers.get('x-end')).toBe('empty');
  return `${String(status)} ${headers.get('x-kind') ?? ''} ${Buffer.concat(parts).toString()}`;
}

test('concurrent requests share one connection, and each response includes its trailers', async () => {
  const answers = await Promise.all(['/a', '/b', '/c'].map((path) => ask(path)));
  expect(answers).toEqual(['418 pot POST /a', '418 pot POST /b', '418 pot POST /c']);
  expect(sessions).toHaveLength(1);
});

test('a request that times out does not block the others', async () => {
  await expect(ask('/silent', AbortSignal.timeout(50))).rejects.toThrow();
  expect(await ask('/a')).toBe('418 pot POST /a');
  expect(sessions).toHaveLength(1);
});

test('after a broken connection, requests in flight are unknown and later ones are unsent', async () => {
  const under = ask('/silent').catch((error: unknown) => error);
  await ask('/a');
  for (const session of sessions) session.destroy();
  const broken = await under;
  expect(broken).toBeInstanceOf(Error);
  expect(neverSent(broken)).toBe(false);
  const late = await ask('/a').catch((error: unknown) => error);
  expect(neverSent(late)).toBe(true);
});
