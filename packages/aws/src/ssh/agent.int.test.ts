import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { startServer, type Command, type TestServer } from '../testing/ssh-server.js';
import { connect } from './connect.js';
import { newLoginKey } from './key-pair.js';
import { listPublicKeys } from './public-keys.js';

const answer: Command = (command, channel) => {
  channel.write(`ran ${command}\n`);
  channel.exit(0);
  channel.end();
};

/** Starts OpenSSH's `ssh-agent`. Disposing it stops the process. */
async function sshAgent(): Promise<AsyncDisposable & { readonly socket: string; add(key: string): void }> {
  const folder = await mkdtemp(join(tmpdir(), 'moult-agent-'));
  const socket = join(folder, 'socket');
  const agent = spawn('ssh-agent', ['-D', '-a', socket], { stdio: 'ignore' });
  for (let observationCount = 0; !existsSync(socket) && observationCount < 100; observationCount += 1)
    await sleep(50);
  return {
    socket,
    add: (key) => {
      const env = { ...process.env, SSH_AUTH_SOCK: socket };
      execFileSync('ssh-add', ['-q', '-'], { env, input: key, stdio: ['pipe', 'ignore', 'pipe'] });
    },
    [Symbol.asyncDispose]: async () => {
      const ended = once(agent, 'exit');
      agent.kill();
      await ended;
      await rm(folder, { recursive: true, force: true });
    },
  };
}

function keyOf({ target }: TestServer): string {
  return target.auth.kind === 'key' ? target.auth.privateKey : '';
}

test('a key that only the agent holds logs in, and the agent lists its keys', async () => {
  await using server = await startServer(answer);
  await using agent = await sshAgent();
  const auth = { kind: 'agent', socket: agent.socket } as const;
  // Add another key first, as in a real agent: the next key is offered after the server refuses this one.
  agent.add(newLoginKey('another').privateKey);
  agent.add(keyOf(server));
  expect(await listPublicKeys(auth)).toHaveLength(2);
  await using session = await connect({ ...server.target, auth });
  expect((await session.exec('uptime', { deadlineMs: 5_000 })).stdout).toBe('ran uptime\n');
});

test('an agent without the key fails authentication, and so does a missing agent', async () => {
  await using server = await startServer(answer);
  const { socket } = await (async () => {
    await using agent = await sshAgent();
    agent.add(newLoginKey('another').privateKey);
    const auth = { kind: 'agent', socket: agent.socket } as const;
    await expect(connect({ ...server.target, auth })).rejects.toMatchObject({ failure: 'authentication' });
    return agent;
  })();
  const auth = { kind: 'agent', socket } as const;
  await expect(connect({ ...server.target, auth })).rejects.toMatchObject({ name: 'SshFailed' });
});

// With ssh2's plain agent this would fail, because the server disconnects at the sixth refused key.
test('the wanted key is offered first, so that six other keys in the agent do not lock the user out', async () => {
  await using server = await startServer(answer, undefined, 'accepted', 6);
  await using agent = await sshAgent();
  for (let count = 0; count < 6; count += 1) agent.add(newLoginKey('another').privateKey);
  agent.add(keyOf(server));
  const [first = ''] = await listPublicKeys(server.target.auth);
  const auth = { kind: 'agent', socket: agent.socket } as const;
  const blind = connect({ ...server.target, auth });
  await expect(blind).rejects.toMatchObject({ failure: 'authentication' });
  await expect(blind).rejects.toThrow(/keys.* SSH agent/);
  await using session = await connect({ ...server.target, auth: { ...auth, first } });
  expect((await session.exec('uptime', { deadlineMs: 5_000 })).stdout).toBe('ran uptime\n');
});

test('an instance that was launched with another key pair accepts a key from the agent', async () => {
  await using server = await startServer(answer);
  await using agent = await sshAgent();
  agent.add(keyOf(server));
  const { privateKey } = newLoginKey('the new pair');
  const auth = { kind: 'key', privateKey, agent: agent.socket } as const;
  await using session = await connect({ ...server.target, auth });
  expect((await session.exec('uptime', { deadlineMs: 5_000 })).stdout).toBe('ran uptime\n');
});
