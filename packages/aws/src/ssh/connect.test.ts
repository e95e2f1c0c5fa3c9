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

// An open socket to an unreachable instance would keep the process alive for 15 minutes after the command has halted.
test('closing a session to an unresponsive host leaves no connection open', async () => {
  await using server = await startServer(answer);
  const line = new Socket().connect(server.target.port ?? 0, '127.0.0.1');
  const [readable, writable] = [line.pipe(new PassThrough()), new PassThrough()];
  writable.pipe(line);
  // Node.js accepts a pair of its own streams, although its types allow only web streams.
  const carrier = Duplex.from({ readable, writable } as never);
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

test('Nagle’s algorithm is disabled', async () => {
  await using server = await startServer(answer);
  const set = vi.spyOn(Socket.prototype, 'setNoDelay');
  await using session = await connect(server.target);
  const delays = set.mock.contexts.flatMap((socket, at) =>
    (socket as Socket).remotePort === session.target.port ? [set.mock.calls[at]?.[0]] : [],
  );
  set.mockRestore();
  expect(delays).toEqual([true]);
});

test('the first tunnel follows a command, so that the server also disables Nagle’s algorithm', async () => {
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

test('a host that runs no command still provides a tunnel', async () => {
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

test('a host whose keys are unknown is not contacted', async () => {
  await using server = await startServer(answer);
  await expect(connect({ ...server.target, hostKeys: [] })).rejects.toThrow(
    'not known, so Moult does not connect to it',
  );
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

test('a public key in place of the private one is refused before connecting, and not retried', async () => {
  await using server = await startServer(answer);
  const auth = { kind: 'key', privateKey: newLoginKey('operator').publicKey } as const;
  const stop = new AbortController();
  const target = { ...server.target, auth };
  const dialled = dial(target, { deadlineMs: 60_000, signal: stop.signal });
  await expect(dialled).rejects.toMatchObject({ failure: 'authentication', repeating: 'is-useless' });
  expect(server.logins()).toBe(0);
});

test('a login that fails immediately leaves no listener on its signal', async () => {
  await using server = await startServer(answer);
  const { signal } = new AbortController();
  // With an invalid port, ssh2 throws synchronously instead of emitting an error.
  const target = { ...server.target, port: 99_999_999 };
  await expect(connect(target, { signal })).rejects.toMatchObject({ repeating: 'is-useless' });
  expect(getEventListeners(signal, 'abort')).toEqual([]);
});

test('a closed port is unreachable', async () => {
  const server = await startServer(answer);
  await server[Symbol.asyncDispose]();
  const dialled = connect(server.target);
  await expect(dialled).rejects.toBeInstanceOf(SshFailed);
  await expect(dialled).rejects.toMatchObject({ failure: 'unreachable' });
});

test('a command that never ends is left at its deadline', async () => {
  await using server = await startServer((_command, channel) => void channel.write('thinking\n'));
  await using session = await connect(server.target);
  // The deadline counts from the call to `exec`, so it must leave time to open the channel and receive output.
  const outcome = await session.exec('sleep infinity', { deadlineMs: 1000 });
  expect(outcome.ended).toEqual({ kind: 'deadline', afterMs: 1000 });
  expect(outcome.stdout).toBe('thinking\n');
});

// `exec` must return when the command exits, because the background process keeps the SSH channel open.
test('a command that leaves a background process ends with all of its own output', async () => {
  await using server = await startServer((_command, channel) => {
    channel.exit(0);
    setTimeout(() => channel.write('its last words\n'), 100);
  });
  await using session = await connect(server.target);
  const outcome = await session.exec('nohup sleep 300 &', { deadlineMs: 60_000 });
  expect(outcome).toMatchObject({ ended: { kind: 'exited', code: 0 }, stdout: 'its last words\n' });
});

test('a background process that keeps writing does not block the caller', async () => {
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

// The deadline and the abort must apply before the host confirms the channel. Otherwise a command on a frozen host would wait for the
// keepalive timeout.
test('a host that froze after the login delays a command only until its deadline or abort', async () => {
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
