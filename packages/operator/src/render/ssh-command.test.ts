import { expect, test } from 'vitest';
import { sshCommand } from './ssh-command.js';

test('who logs in by hand is given the key that let Moult in, and no other is offered', () => {
  const auth = { kind: 'key', privateKey: '', file: '/home/ada/our keys/ops' } as const;
  expect(sshCommand('203.0.113.7', { user: 'admin', auth })).toBe(
    "ssh -i '/home/ada/our keys/ops' -o IdentitiesOnly=yes admin@203.0.113.7",
  );
});

test('a key that was made for this run, and is in no file, lets nobody in by hand', () => {
  expect(sshCommand('203.0.113.7', { user: 'admin', auth: { kind: 'key', privateKey: '' } })).toBeNull();
});

test('a key that only an agent has needs no name', () => {
  const auth = { kind: 'agent', socket: '/tmp/agent' } as const;
  expect(sshCommand('203.0.113.7', { user: 'admin', auth })).toBe('ssh admin@203.0.113.7');
});

test('who goes by a bastion or an endpoint is told so', () => {
  const login = { user: 'admin', auth: { kind: 'agent', socket: '/tmp/agent' } } as const;
  expect(sshCommand('10.0.0.7', login, { via: 'ops@bastion:2222' })).toBe(
    'ssh -J ops@bastion:2222 admin@10.0.0.7',
  );
  expect(sshCommand('10.0.0.7', login, { via: 'eice-0a', region: 'eu-central-1' })).toBe(
    "ssh -o 'ProxyCommand=aws ec2-instance-connect open-tunnel --instance-connect-endpoint-id eice-0a --private-ip-address %h --remote-port %p --region eu-central-1' admin@10.0.0.7",
  );
});
