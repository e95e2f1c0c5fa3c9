import { expect, test } from 'vitest';
import { MemoryS3 } from '../testing/memory-s3.js';
import { instanceAnswer } from '../testing/answers.js';
import { scriptedEc2, type Scripted } from '../testing/scripted-ec2.js';
import { startServer, type Command, type TestServer } from '../testing/ssh-server.js';
import { S3Pins } from '../s3/pins.js';
import { newLoginKey } from '../ssh/key-pair.js';
import { SshPool } from './ssh-pool.js';

const place = { bucket: 'state', prefix: 'pins/test/' };
const hello: Command = (_command, channel) => {
  channel.write('hello');
  channel.exit(0);
  channel.end();
};

function consoleOf({ hostKey }: TestServer): string {
  const block = `-----BEGIN SSH HOST KEY KEYS-----\n${hostKey.type} ${hostKey.blob} root@host\n-----END SSH HOST KEY KEYS-----\n`;
  return `<output>${Buffer.from(block).toString('base64')}</output>`;
}

function createPool(
  server: TestServer,
  consoles: readonly Scripted[],
  store: MemoryS3 = new MemoryS3(),
  lastsMs?: number,
) {
  const scripted = scriptedEc2({ DescribeInstances: [instanceAnswer()], GetConsoleOutput: consoles });
  const { user, auth, port = 22 } = server.target;
  const pins = new S3Pins(store.client(), place);
  const sshPool = new SshPool({
    ec2Reads: scripted.ec2,
    pins,
    login: { user, auth, ...(lastsMs === undefined ? {} : { lastsMs }) },
    hostOf: () => '127.0.0.1',
    port,
  });
  return { ...scripted, sshPool, store, [Symbol.asyncDispose]: () => sshPool[Symbol.asyncDispose]() };
}

test('a machine’s keys are read from its console once, pinned, and its session is kept', async () => {
  await using server = await startServer(hello);
  await using all = createPool(server, [consoleOf(server)]);
  const { sshPool, calls, store } = all;
  const session = await sshPool.open('i-1', 5_000);
  expect(await sshPool.open('i-1', 5_000)).toBe(session);
  expect((await session.exec('hi', { deadlineMs: 5_000 })).stdout).toBe('hello');
  expect([...store.objects.keys()]).toEqual(['pins/test/i-1.json']);
  sshPool.drop('i-1');
  expect(await sshPool.open('i-1', 5_000)).not.toBe(session);
  expect(calls.filter((one) => one.get('Action') === 'GetConsoleOutput')).toHaveLength(1);
});

test('a closed session is replaced for the next caller', async () => {
  await using server = await startServer(hello);
  await using all = createPool(server, [consoleOf(server)]);
  const first = await all.sshPool.open('i-1', 5_000);
  await first[Symbol.asyncDispose]();
  await first.over;
  const second = await all.sshPool.open('i-1', 5_000);
  expect((await second.exec('hi', { deadlineMs: 5_000 })).stdout).toBe('hello');
});

// Safety rule: a member must not appear unreachable only because a tunnel limits the lifetime of connections.
test('a session with a limited lifetime is replaced in time, and the old one keeps its channels', async () => {
  await using server = await startServer(hello);
  await using all = createPool(server, [consoleOf(server)], new MemoryS3(), 1_000);
  const first = await all.sshPool.open('i-1', 5_000);
  await expect
    .poll(async () => (await all.sshPool.open('i-1', 5_000)) === first, { timeout: 5_000 })
    .toBe(false);
  expect((await first.exec('hi', { deadlineMs: 5_000 })).stdout).toBe('hello');
});

test('pinned keys still work after the console output has been overwritten', async () => {
  await using server = await startServer(hello);
  const first = createPool(server, [consoleOf(server)]);
  await first.sshPool.open('i-1', 5_000);
  await first.sshPool[Symbol.asyncDispose]();
  await using all = createPool(server, ['<output></output>'], first.store);
  const { sshPool, calls } = all;
  await sshPool.open('i-1', 5_000);
  expect(calls.map((one) => one.get('Action'))).toEqual(['DescribeInstances']);
});

// Safety rule: the host at the address must be the instance itself.
test('no login is attempted on a host whose key differs from the pinned one', async () => {
  await using machine = await startServer(hello);
  await using impostor = await startServer(hello);
  await using all = createPool(impostor, [consoleOf(machine)]);
  const { sshPool } = all;
  await expect(sshPool.open('i-1', 5_000)).rejects.toMatchObject({ failure: 'host-key' });
  expect(impostor.logins()).toBe(0);
});

test('a console without keys does not block the caller', async () => {
  await using server = await startServer(hello);
  await using all = createPool(server, ['<output></output>']);
  const { sshPool } = all;
  await expect(sshPool.open('i-1', 100)).rejects.toThrow('i-1 accepts no SSH login yet');
});

test('a caller that times out gets the error of the previous login', async () => {
  await using server = await startServer(hello);
  const auth = { kind: 'key', privateKey: newLoginKey('stranger').privateKey } as const;
  const target = { ...server.target, auth };
  await using all = createPool({ ...server, target }, [consoleOf(server), '<output></output>']);
  await expect(all.sshPool.open('i-1', 5_000)).rejects.toThrow('refuses the login');
  // Without pinned keys, the next login waits for the console, so it cannot fail before its caller times out.
  all.store.objects.clear();
  await expect(all.sshPool.open('i-1', 0)).rejects.toThrow(
    /^i-1 accepts no SSH login yet; last error: i-1 .*refuses the login/,
  );
});

test('if two runners pin keys at once, the first wins', async () => {
  await using one = await startServer(hello);
  await using other = await startServer(hello);
  const pins = new S3Pins(new MemoryS3().client(), place);
  expect(await pins.pin('i-1', [one.hostKey])).toEqual([one.hostKey]);
  expect(await pins.pin('i-1', [other.hostKey])).toEqual([one.hostKey]);
  expect(await pins.keysOf('i-2')).toBeNull();
});

test.each([
  ['no JSON', 'not JSON'],
  ['another instance', '{"instance":"i-2","hostKeys":["ssh-ed25519 AAAA"]}'],
  ['nothing', '{"instance":"i-1","hostKeys":[]}'],
  ['something that is no key', '{"instance":"i-1","hostKeys":["hello"]}'],
])('a pin for %s is rejected', async (_what, body) => {
  const store = new MemoryS3();
  store.objects.set('pins/test/i-1.json', { body, etag: '"x"', at: store.now });
  await expect(new S3Pins(store.client(), place).keysOf('i-1')).rejects.toThrow(
    's3://state/pins/test/i-1.json',
  );
});
