import { expect, test } from 'vitest';
import { sshCommand } from './ssh-command.js';

test('the ssh command offers only the key that Moult used', () => {
  const auth = { kind: 'key', privateKey: '', file: '/home/ada/our keys/ops' } as const;
  expect(sshCommand('203.0.113.7', { user: 'admin', auth })).toBe(
    "ssh -i '/home/ada/our keys/ops' -o IdentitiesOnly=yes admin@203.0.113.7",
  );
});

test('there is no ssh command for a generated key that is in no file', () => {
  expect(sshCommand('203.0.113.7', { user: 'admin', auth: { kind: 'key', privateKey: '' } })).toBeNull();
});

test('a key in an agent needs no -i option', () => {
  const auth = { kind: 'agent', socket: '/tmp/agent' } as const;
  expect(sshCommand('203.0.113.7', { user: 'admin', auth })).toBe('ssh admin@203.0.113.7');
});

test('the ssh command includes the bastion or endpoint', () => {
  const login = { user: 'admin', auth: { kind: 'agent', socket: '/tmp/agent' } } as const;
  expect(sshCommand('10.0.0.7', login, { via: 'ops@bastion:2222' })).toBe(
    'ssh -J ops@bastion:2222 admin@10.0.0.7',
  );
  expect(sshCommand('10.0.0.7', login, { via: 'eice-0a', region: 'eu-central-1' })).toBe(
    "ssh -o 'ProxyCommand=aws ec2-instance-connect open-tunnel --instance-connect-endpoint-id eice-0a --private-ip-address %h --remote-port %p --region eu-central-1' admin@10.0.0.7",
  );
});
