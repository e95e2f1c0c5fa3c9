import { expect, test } from 'vitest';
import { consul } from '@moult/consul-probe/service';
import { consulLoopback } from '@moult/consul-probe/internal';
import { etcd as etcdDefinition } from '@moult/etcd-probe/service';
import { programVariables, shellLines } from './client-variables.js';

const secrets = new Map([
  ['client-ca', 'AUTHORITY'],
  ['operator', 'KEY AND CERTIFICATE'],
]);
const members = ['127.0.0.1:4001', '127.0.0.1:4002', '127.0.0.1:4003'];

test('etcdctl gets the address of every member, and secrets only as paths', () => {
  const settings = etcdDefinition.client?.settings(members, secrets);
  if (settings === undefined) throw new Error('etcd has a client');
  const lines = shellLines(settings, "/tmp/it's here");
  expect(lines).toEqual([
    'export ETCDCTL_API=3',
    'export ETCDCTL_ENDPOINTS=https://127.0.0.1:4001,https://127.0.0.1:4002,https://127.0.0.1:4003',
    "export ETCDCTL_CACERT='/tmp/it'\\''s here/ca.pem'",
    "export ETCDCTL_CERT='/tmp/it'\\''s here/operator.pem'",
    "export ETCDCTL_KEY='/tmp/it'\\''s here/operator.pem'",
    "export MOULT_ETCD_ROOT_LOGIN='/tmp/it'\\''s here/root-login'",
    'unset ETCDCTL_USER ETCDCTL_PASSWORD',
  ]);
  expect(settings.files).toEqual({
    'ca.pem': 'AUTHORITY',
    'operator.pem': 'KEY AND CERTIFICATE',
    'root-login': '',
  });
});

test('with authentication, etcdctl gets the operator user, whose password is in a file', () => {
  const root = new Map([...secrets, ['root-password', 'everything']]);
  const people = new Map([...root, ['operator-password', 'keys alone']]);
  for (const [known, user, password] of [
    [people, 'operator', 'keys alone'],
    // The second case is an older cluster that has only the root user.
    [root, 'root', 'everything'],
  ] as const) {
    const settings = etcdDefinition.client?.settings(members, known);
    if (settings === undefined) throw new Error('etcd has a client');
    expect(shellLines(settings, '/tmp/x').slice(-3)).toEqual([
      `export ETCDCTL_USER=${user}`,
      'export ETCDCTL_PASSWORD="$(cat /tmp/x/password)"',
      'export MOULT_ETCD_ROOT_LOGIN=/tmp/x/root-login',
    ]);
    expect(settings.files['password']).toBe(password);
    expect(settings.files['root-login']).toBe("export ETCDCTL_USER=root ETCDCTL_PASSWORD='everything'\n");
  }
});

test("consul gets one address, overriding the shell's variables for another cluster", () => {
  const settings = consulLoopback.client?.settings(['127.0.0.1:4001'], new Map());
  if (settings === undefined) throw new Error('Consul has a client');
  expect(programVariables(settings, '/tmp/x')).toEqual({
    CONSUL_HTTP_ADDR: '127.0.0.1:4001',
    CONSUL_HTTP_SSL: undefined,
  });
});

test('with ACLs, consul gets the read-only token from a file', () => {
  const tokens = new Map([
    ['management-token', 'everything'],
    ['operator-token', 'read everything'],
  ]);
  const settings = consul.client?.settings(['127.0.0.1:4001'], tokens);
  if (settings === undefined) throw new Error('Consul has a client');
  expect(settings.files).toEqual({ token: 'read everything' });
  expect(shellLines(settings, '/tmp/x')).toEqual([
    'export CONSUL_HTTP_ADDR=127.0.0.1:4001',
    'export CONSUL_HTTP_TOKEN="$(cat /tmp/x/token)"',
    'unset CONSUL_HTTP_SSL',
  ]);
  expect(programVariables(settings, '/tmp/x')).toMatchObject({ CONSUL_HTTP_TOKEN: 'read everything' });
});

// Safety rule: a password is never printed, because it would stay in the terminal's scrollback and in any redirected output.
test('a password that only a variable can hold is read by the shell from its file', () => {
  const variables = { ETCDCTL_PASSWORD: { file: 'password', as: 'text' } } as const;
  const settings = { variables, files: { password: 'secret' } };
  expect(shellLines(settings, '/tmp/x')).toEqual(['export ETCDCTL_PASSWORD="$(cat /tmp/x/password)"']);
  expect(programVariables(settings, '/tmp/x')).toEqual({ ETCDCTL_PASSWORD: 'secret' });
});
