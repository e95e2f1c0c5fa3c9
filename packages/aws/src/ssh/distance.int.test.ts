import { Socket } from 'node:net';
import { Duplex, PassThrough, type Readable } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { SshPool } from '../guest/ssh-pool.js';
import { instanceAnswer } from '../testing/answers.js';
import { scriptedEc2 } from '../testing/scripted-ec2.js';
import { type Command, startServer, type TestServer } from '../testing/ssh-server.js';
import { connect } from './connect.js';

const roundTripMs = 250;

/** A stream that repeats `source` half a round trip later. */
function delayed(source: Readable): PassThrough {
  const late = new PassThrough().on('error', () => undefined);
  source.on('data', (chunk) => setTimeout(() => late.write(chunk), roundTripMs / 2));
  source.on('end', () => setTimeout(() => late.end(), roundTripMs / 2));
  return late;
}

/** A pool whose connections to the server and whose EC2 lookups are delayed. */
function distantPool({ target, hostKey }: TestServer): SshPool {
  const through = (): Promise<Duplex> => {
    const socket = new Socket().on('error', () => undefined).connect(target.port ?? 0, '127.0.0.1');
    const writable = new PassThrough();
    delayed(writable).pipe(socket);
    // Node.js accepts a pair of its own streams, although its types allow only web streams.
    return Promise.resolve(Duplex.from({ readable: delayed(socket), writable } as never));
  };
  const { ec2 } = scriptedEc2({ DescribeInstances: [instanceAnswer()] });
  ec2.middlewareStack.add((next) => (args) => sleep(roundTripMs).then(() => next(args)), {
    step: 'initialize',
  });
  return new SshPool({
    ec2Reads: ec2,
    pins: { keysOf: () => Promise.resolve([hostKey]), pin: (_, keys) => Promise.resolve(keys) },
    login: { user: target.user, auth: target.auth, through, directly: 'never' },
    hostOf: () => '127.0.0.1',
  });
}

/** Reads all input, with a pause after each chunk, and exits. */
const consume =
  (pauseMs: number): Command =>
  (_, channel) => {
    channel.on('data', () => {
      channel.pause();
      setTimeout(() => channel.resume(), pauseMs);
    });
    channel.on('end', () => {
      channel.exit(0);
      channel.end();
    });
  };

test('from 250 ms away, the timeouts of a login and of a command grow by their round trips', async () => {
  await using server = await startServer(consume(0));
  await using pool = distantPool(server);
  const session = await pool.open('i-1', 1_500);
  expect((await session.exec('true', { input: 'x', deadlineMs: 700 })).ended).toEqual({
    kind: 'exited',
    code: 0,
  });
  expect(pool.roundTripMs()).toBeGreaterThan(roundTripMs / 2);
});

test('an upload outlasts its deadline while the host accepts data', async () => {
  await using server = await startServer(consume(10));
  await using session = await connect(server.target);
  const { ended } = await session.exec('cat', { input: Buffer.alloc(16 * 1024 * 1024), deadlineMs: 3_000 });
  expect(ended).toEqual({ kind: 'exited', code: 0 });
}, 60_000);

test('an upload that the host stops accepting ends at its deadline', async () => {
  await using server = await startServer(() => undefined);
  await using session = await connect(server.target);
  const { ended } = await session.exec('cat', { input: Buffer.alloc(16 * 1024 * 1024), deadlineMs: 300 });
  expect(ended.kind).toBe('deadline');
});
