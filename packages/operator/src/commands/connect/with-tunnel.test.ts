// @module-tag programs
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { type AddressInfo, connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import type { ClientSupport, Dial } from '@moult/service';
import { execa } from 'execa';
import { withTunnel, type ConnectRequest, type TunnelContext } from './with-tunnel.js';

/** A fake member that responds once the client has finished sending. */
async function member(name: string): Promise<Dial> {
  const server = createServer({ allowHalfOpen: true }, (socket) => {
    let question = '';
    socket.on('data', (text: Buffer) => (question += text.toString()));
    socket.on('end', () => socket.end(`${name} heard ${question}`));
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => void server.close());
  const { port } = server.address() as AddressInfo;
  return async () => {
    const stream = connect({ port, host: '127.0.0.1', allowHalfOpen: true });
    await once(stream, 'connect');
    return stream;
  };
}

const client: ClientSupport = {
  port: 1,
  addresses: 'each',
  settings: (addresses) => ({
    variables: { KV_MEMBERS: addresses.join(','), KV_KEY: { file: 'key', as: 'path' }, KV_USER: null },
    files: { key: 'the key' },
  }),
  example: 'kv list',
};

/** A script that queries a member, and prints the key file's location and permissions. */
const script = `
const [, port] = process.env.KV_MEMBERS.split(',')[1].split(':');
const { mode } = fs.statSync(path.dirname(process.env.KV_KEY));
const said = [fs.readFileSync(process.env.KV_KEY, 'utf8'), (mode & 0o777).toString(8), process.env.KV_USER ?? 'nobody'];
const socket = net.connect({ port, host: '127.0.0.1', allowHalfOpen: true });
socket.end(said.join(' '));
let answer = '';
socket.on('data', (text) => (answer += text));
socket.on('end', () => {
  fs.writeFileSync(process.env.OUT, JSON.stringify({ answer, key: process.env.KV_KEY }));
  process.exit(7);
});
`;

function request(more: Partial<ConnectRequest & TunnelContext>) {
  const said: string[] = [];
  const stop = new AbortController().signal;
  const tell = (line: string): void => void said.push(line);
  return { environment: process.env, stop, say: tell, print: tell, said, ...more };
}

const run: ConnectRequest['run'] = async (env) =>
  (await execa(process.execPath, ['-e', script], { env, extendEnv: false, reject: false })).exitCode ?? 1;

const reached = async () => ({
  name: 'dev/kv',
  client,
  members: [await member('kv-1'), await member('kv-2')],
  findLeader: () => Promise.resolve(1),
  secrets: new Map<string, string>(),
  shell: 'infra-v1 connect -- "$SHELL"',
});

// Safety rule: the secret files are removed with the tunnel, however its program exits.
test('a program reaches each member, its exit code is returned, and the secret files are removed', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'moult-test-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const environment = { ...process.env, KV_USER: 'somebody', OUT: `${folder}/out` };
  expect(await withTunnel(await reached(), request({ run, environment }))).toBe(7);
  const { answer, key } = JSON.parse(await readFile(`${folder}/out`, 'utf8')) as Record<string, string>;
  expect(answer).toBe('kv-2 heard the key 700 nobody');
  expect(existsSync(key ?? '')).toBe(false);
});

test('a client that needs the leader gets it as its first address', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'moult-test-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const settings: ClientSupport['settings'] = (addresses, _secrets, files) => ({
    variables: { KV_MEMBERS: `,${addresses.join()}`, KV_KEY: `${files ?? ''}/key`, KV_USER: null },
    files: { key: 'the key' },
  });
  const target = { ...(await reached()), client: { ...client, addresses: 'leader', settings } } as const;
  const environment = { ...process.env, OUT: `${folder}/out` };
  await withTunnel(target, request({ run, environment }));
  expect(JSON.parse(await readFile(`${folder}/out`, 'utf8'))).toMatchObject({
    answer: 'kv-2 heard the key 700 nobody',
  });
});

test('without a program the variables are printed, and Ctrl-C ends the tunnel', async () => {
  const stop = new AbortController();
  const asked = request({ stop: stop.signal });
  const end = withTunnel(await reached(), asked);
  await expect.poll(() => asked.said.length).toBe(6);
  const [, members = '', key = ''] = asked.said;
  expect(asked.said[0]).toBe('dev/kv is connected until Ctrl-C. In another shell:');
  expect(members).toMatch(/^export KV_MEMBERS=127\.0\.0\.1:\d+,127\.0\.0\.1:\d+$/);
  const file = key.replace('export KV_KEY=', '');
  expect(existsSync(file)).toBe(true);
  stop.abort();
  expect(await end).toBe(0);
  expect(existsSync(file)).toBe(false);
  const port = Number(/(\d+)$/.exec(members)?.[1]);
  await expect(once(connect(port, '127.0.0.1'), 'connect')).rejects.toThrow('ECONNREFUSED');
});

test("the service's web UI is opened through the tunnel", async () => {
  const stop = new AbortController();
  const shown: string[] = [];
  const show = async (url: string): Promise<void> => {
    const socket = connect(Number(new URL(url).port), '127.0.0.1');
    socket.end('GET');
    for await (const answer of socket) shown.push(`${new URL(url).pathname}: ${String(answer)}`);
    stop.abort();
  };
  const asked = request({ stop: stop.signal, show });
  const withPage = { ...(await reached()), client: { ...client, page: '/ui/' } };
  expect(await withTunnel(withPage, asked)).toBe(0);
  expect(shown).toEqual(['/ui/: kv-1 heard GET']);
  expect(asked.said[0]).toMatch(/^dev\/kv: http:\/\/127\.0\.0\.1:\d+\/ui\/$/);
  expect(asked.said[1]).toBe('connected until Ctrl-C');
});

test("for a web UI that requires a token, the token's file is printed, and not the token", async () => {
  const stop = new AbortController();
  const asked = request({
    stop: stop.signal,
    show: async () => {
      shown = await readFile(file(), 'utf8').finally(() => stop.abort());
    },
  });
  const file = (): string => (asked.said[1] ?? '').replace('log in with the token in ', '');
  let shown = '';
  const settings = () => ({ variables: {}, files: { token: 'a secret' } });
  await withTunnel({ ...(await reached()), client: { ...client, page: '/ui/', settings } }, asked);
  expect(shown).toBe('a secret');
  expect(asked.said.join('\n')).not.toContain('a secret');
  expect(existsSync(file())).toBe(false);
});

test('a cancellation closes the tunnel of a function that never ends, and removes its secret files', async () => {
  const stop = new AbortController();
  let key = '';
  const use: ConnectRequest['use'] = (variables) => {
    key = variables['KV_KEY'] ?? '';
    expect(existsSync(key)).toBe(true);
    stop.abort();
    return new Promise(() => undefined);
  };
  await expect(withTunnel(await reached(), request({ use, stop: stop.signal }))).rejects.toMatchObject({
    name: 'AbortError',
  });
  expect(existsSync(key)).toBe(false);
});
