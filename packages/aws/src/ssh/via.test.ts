// @module-tag programs
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { startServer, type Command } from '../testing/ssh-server.js';
import { connect } from './connect.js';
import { readVia, type ViaParts, viaTarget } from './via.js';

test.each([
  ['eice-0123456789abcdef0', { kind: 'endpoint', id: 'eice-0123456789abcdef0' }],
  ['bastion', { kind: 'bastion', jump: 'bastion' }],
  ['ops@bastion.example.com:2222', { kind: 'bastion', jump: 'ops@bastion.example.com:2222' }],
  ['ops@outer,[2001:db8::7]:22', { kind: 'bastion', jump: 'ops@outer,[2001:db8::7]:22' }],
])('%s is a valid route', (text, via) => {
  expect(readVia(text)).toEqual(via);
});

// Safety rule: ssh and the AWS CLI must not be able to interpret any part of a bastion's address as an option.
test.each(['', '-oProxyCommand=x', 'ops@-x', 'a,-b', 'a b', 'ops@bastion:ssh', 'a//b', 'eice-x y'])(
  '%j is invalid',
  (text) => {
    expect(readVia(text)).toBeNull();
  },
);

/** Puts a fake program with this name first on the path. */
function program(name: string, script: string): ViaParts {
  const folder = mkdtempSync(join(tmpdir(), 'moult-via-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, name), `#!/bin/sh\n${script}\n`);
  chmodSync(join(folder, name), 0o755);
  const environment = { PATH: `${folder}:${process.env['PATH'] ?? ''}`, OUT: join(folder, 'out') };
  return { environment, region: 'eu-central-1', cloud: 'aws' };
}

const answer: Command = (command, channel) => {
  channel.write(`ran ${command}\n`);
  channel.exit(0);
  channel.end();
};

/** A command that relays bytes between its standard input and output and a loopback port. */
const carry = (port: number): string =>
  `exec ${process.execPath} -e "require('net').connect(${String(port)},'127.0.0.1',function(){process.stdin.pipe(this).pipe(process.stdout)})"`;

test('an EC2 Instance Connect Endpoint is asked for the private address, by the AWS CLI, in the region of the cluster', async () => {
  await using machine = await startServer(answer);
  const wanted =
    'ec2-instance-connect open-tunnel --instance-connect-endpoint-id eice-0a --private-ip-address 10.0.0.7 --remote-port 22 --region eu-central-1';
  const { port = 0 } = machine.target;
  const parts = program('aws', `[ "$*" = "${wanted}" ] || { echo "not $*" >&2; exit 2; }\n${carry(port)}`);
  const target = viaTarget({ kind: 'endpoint', id: 'eice-0a' }, parts);
  expect(target.lastsMs).toBe(3_600_000);
  await using session = await connect({ ...machine.target, host: '10.0.0.7', port: 22, ...target });
  expect((await session.exec('uptime', { deadlineMs: 10_000 })).stdout).toBe('ran uptime\n');
});

// Safety rule: with an explicit route, no direct connection is tried, because the local network may use the same addresses.
test('a failing bastion is reported as the only cause, with advice', async () => {
  await using machine = await startServer(answer);
  const parts = program('ssh', 'echo "Host key verification failed." >&2; exit 255');
  const target = viaTarget({ kind: 'bastion', jump: 'ops@bastion' }, parts);
  await expect(connect({ ...machine.target, ...target })).rejects.toThrow(
    /cannot be reached over SSH: bastion ops@bastion: Host key verification failed; log in there once by hand: ssh ops@bastion\.$/,
  );
  expect(machine.logins()).toBe(0);
});
