import { getEventListeners } from 'node:events';
import { Socket } from 'node:net';
import { Duplex, PassThrough } from 'node:stream';
import { text } from 'node:stream/consumers';
import { expect, test, vi } from 'vitest';
import { startServer, type Command } from '../testing/ssh-server.js';
import { connect } from './connect.js';
import { dial } from './dial.js';
import { newLoginKey } from './key-pair.js';
import { SshFailed } from './ssh-failed.js';

const answer: Command = (command, channel) => {
  channel.write(`ran ${command}\n`);
  channel.stderr.write('and complained\n');
  channel.exit(3);
  channel.end();
};

test('a command runs and its output arrives as it is written, with its exit code', async () => {
  await using server = await startServer(answer);
  await using session = await connect(server.target);
  const seen: string[] = [];
  const outcome = await session.exec('uptime', {
    deadlineMs: 5000,
    onOutput: ({ stream, text }) => void seen.push(`${stream}: ${text}`),
  });
  expect(outcome).toEqual({
    ended: { kind: 'exited', code: 3 },
    stdout: 'ran uptime\n',
    stderr: 'and complained\n',
  });
  expect(seen.sort()).toEqual(['stderr: and complained\n', 'stdout: ran uptime\n']);
});

// Without this, a command that has halted because a machine is cut off does not end for a quarter of an hour.
test('a session to a machine that answers nothing any more leaves no connection open', async () => {
  await using server = await startServer(answer);
  const line = new Socket().connect(server.target.port ?? 0, '127.0.0.1');
  const [readable, writable] = [line.pipe(new PassThrough()), new PassThrough()];
  writable.pipe(line);
  const carrier = Duplex.from({ readable, writable });
  try {
    const through = () => Promise.resolve(carrier);
    const session = await connect({ ...server.target, through, directly: 'never' });
    writable.unpipe(line).resume();
    await session[Symbol.asyncDispose]();
    expect(carrier.destroyed).toBe(true);
  } finally {
    line.destroy();
  }
});

test('no small packet waits for the one before it', async () => {
  await using server = await startServer(answer);
  const set = vi.spyOn(Socket.prototype, 'setNoDelay');
  await using session = await connect(server.target);
  const delays = set.mock.contexts.flatMap((socket, at) =>
    (socket as Socket).remotePort === session.target.port ? [set.mock.calls[at]?.[0]] : [],
  );
  set.mockRestore();
  expect(delays).toEqual([true]);
});

test('the first tunnel comes after a command, so that its machine sends at once as well', async () => {
  const commands: string[] = [];
  await using server = await startServer((command, channel) => {
    commands.push(command);
    channel.exit(0);
    channel.end();
  });
  await using session = await connect(server.target);
  expect(commands).toEqual([]);
  for (const port of [1, 2]) {
    expect(await text(await session.forward('127.0.0.1', port))).toBe('through the tunnel');
  }
  expect(commands).toEqual([':']);
});

test('a machine that runs no command still gives a tunnel', async () => {
  await using server = await startServer(() => undefined, undefined, 'ignored');
  await using session = await connect(server.target);
  expect(await text(await session.forward('127.0.0.1', 1))).toBe('through the tunnel');
});

test('a machine that shows another host key is refused before any key is offered', async () => {
  await using machine = await startServer(answer);
  await using impostor = await startServer(answer);
  const dialled = connect({ ...impostor.target, hostKeys: [machine.hostKey] });
  await expect(dialled).rejects.toMatchObject({ name: 'SshFailed', failure: 'host-key' });
  await expect(dialled).rejects.toThrow(/shows the host key SHA256:.*expected SHA256:/);
  expect(impostor.logins()).toBe(0);
});

test('a machine whose host keys are unknown is not dialled at all', async () => {
  await using server = await startServer(answer);
  await expect(connect({ ...server.target, hostKeys: [] })).rejects.toThrow('not known; it is not dialled');
  expect(server.logins()).toBe(0);
});

test('a server with keys of other types than the pinned ones counts as a wrong host key', async () => {
  await using server = await startServer(answer);
  const hostKeys = [{ type: 'ecdsa-sha2-nistp256', blob: 'AAAAE2VjZHNhLXNoYTItbmlzdHAyNTY=' }];
  await expect(connect({ ...server.target, hostKeys })).rejects.toMatchObject({ failure: 'host-key' });
});

test('a key that is not authorized is named as such', async () => {
  await using server = await startServer(answer);
  const auth = { kind: 'key', privateKey: newLoginKey('stranger').privateKey } as const;
  await expect(connect({ ...server.target, auth })).rejects.toMatchObject({ failure: 'authentication' });
});

test('a public key in place of the private one is refused before the machine is dialled, and not repeated', async () => {
  await using server = await startServer(answer);
  const auth = { kind: 'key', privateKey: newLoginKey('operator').publicKey } as const;
  const stop = new AbortController();
  const target = { ...server.target, auth };
  const dialled = dial(target, { deadlineMs: 60_000, signal: stop.signal });
  await expect(dialled).rejects.toMatchObject({ failure: 'authentication', repeating: 'is-useless' });
  expect(server.logins()).toBe(0);
});

test('a login that could not even begin leaves nothing at the signal it was given', async () => {
  await using server = await startServer(answer);
  const { signal } = new AbortController();
  // No port: ssh2 throws at once instead of telling it as an event.
  const target = { ...server.target, port: 99_999_999 };
  await expect(connect(target, { signal })).rejects.toMatchObject({ repeating: 'is-useless' });
  expect(getEventListeners(signal, 'abort')).toEqual([]);
});

test('a port where nobody listens is unreachable', async () => {
  const server = await startServer(answer);
  await server[Symbol.asyncDispose]();
  const dialled = connect(server.target);
  await expect(dialled).rejects.toBeInstanceOf(SshFailed);
  await expect(dialled).rejects.toMatchObject({ failure: 'unreachable' });
});

test('a command that never ends is left at its deadline', async () => {
  await using server = await startServer((_command, channel) => void channel.write('thinking\n'));
  await using session = await connect(server.target);
  // The time runs from the call, so what was written needs a channel within it.
  const outcome = await session.exec('sleep infinity', { deadlineMs: 1000 });
  expect(outcome.ended).toEqual({ kind: 'deadline', afterMs: 1000 });
  expect(outcome.stdout).toBe('thinking\n');
});

// Fails when only the closing of the channel counts as the end.
test('a command that leaves a program running has ended, with all that it wrote itself', async () => {
  await using server = await startServer((_command, channel) => {
    channel.exit(0);
    setTimeout(() => channel.write('its last words\n'), 100);
  });
  await using session = await connect(server.target);
  const outcome = await session.exec('nohup sleep 300 &', { deadlineMs: 60_000 });
  expect(outcome).toMatchObject({ ended: { kind: 'exited', code: 0 }, stdout: 'its last words\n' });
});

test('a program that goes on writing after its command holds nobody up', async () => {
  let writing: NodeJS.Timeout | undefined;
  await using server = await startServer((_command, channel) => {
    channel.exit(0);
    writing = setInterval(() => channel.write('tick\n'), 50);
  });
  await using session = await connect(server.target);
  const outcome = await session.exec('yes &', { deadlineMs: 60_000 });
  clearInterval(writing);
  expect(outcome.ended).toEqual({ kind: 'exited', code: 0 });
}, 30_000);

// Fails when deadline and abort are armed only once the channel is confirmed: then both wait for the keepalive.
test('a machine that froze after the login costs no more than the deadline, and an abort nothing', async () => {
  await using server = await startServer(answer, undefined, 'ignored');
  await using session = await connect(server.target);
  const outcome = await session.exec('uptime', { deadlineMs: 100 });
  expect(outcome.ended).toEqual({ kind: 'deadline', afterMs: 100 });
  const stop = new AbortController();
  const running = session.exec('uptime', { deadlineMs: 5000, signal: stop.signal });
  stop.abort(new Error('stopped'));
  await expect(running).rejects.toThrow('stopped');
});

test('a machine that goes away in the middle of a command is a lost connection, not an exit', async () => {
  const server = await startServer((_command, channel) => void channel.write('so far\n'));
  await using session = await connect(server.target);
  const running = session.exec('make', {
    deadlineMs: 5000,
    onOutput: () => void server[Symbol.asyncDispose](),
  });
  expect((await running).ended).toEqual({ kind: 'connection-lost' });
});

test('input reaches the command and not its command line', async () => {
  await using server = await startServer((_command, channel) => {
    channel.on('data', (bytes: Buffer) => channel.write(`read ${bytes.toString()}`));
    channel.on('end', () => (channel.exit(0), channel.end()));
  });
  await using session = await connect(server.target);
  const outcome = await session.exec('cat', { deadlineMs: 5000, input: 'secret' });
  expect(outcome.stdout).toBe('read secret');
});
