import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { adoptable } from '../../testing/adopted-account.js';
import { awsClients, named } from '../../testing/aws-clients.js';
import { accessParameter, readMemberAccess } from './member-access.js';

/** Fake AWS clients without any SSM parameter, which a token from a variable or a file does not need. */
const clients = awsClients({});

let folder: string;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'member-access-'));
  await writeFile(join(folder, 'token'), 'secret-1\r\n');
  await writeFile(join(folder, 'ca.pem'), 'authority');
});
afterAll(() => rm(folder, { recursive: true }));

test("the variables of the service's own CLI are sufficient", async () => {
  const token = { CONSUL_HTTP_TOKEN_FILE: join(folder, 'token'), CONSUL_CACERT: join(folder, 'ca.pem') };
  expect(await readMemberAccess(adoptable.consul.adoption, { clients, environment: token })).toEqual({
    tls: { ca: 'authority' },
    login: { secret: 'secret-1' },
  });
  expect(await readMemberAccess(adoptable.consul.adoption, { clients, environment: {} })).toEqual({
    tls: {},
  });
  for (const user of [{ ETCDCTL_USER: 'root:p:w' }, { ETCDCTL_USER: 'root', ETCDCTL_PASSWORD: 'p:w' }])
    expect(await readMemberAccess(adoptable.etcd.adoption, { clients, environment: user })).toMatchObject({
      login: { user: 'root', secret: 'p:w' },
    });
});

test.each([
  [{ ETCDCTL_USER: 'root' }, /ETCDCTL_PASSWORD/],
  [{ ETCDCTL_CERT: 'ca.pem' }, /ETCDCTL_CERT: .*ENOENT/],
  [{ ETCDCTL_CACERT: '/nowhere' }, /ETCDCTL_CACERT/],
])('%j names the variable that is wrong', async (environment, said) => {
  await expect(readMemberAccess(adoptable.etcd.adoption, { clients, environment })).rejects.toThrow(said);
});

/** An account with one SecureString parameter, which is decrypted on request. */
const withParameter = awsClients({
  GetParameterCommand: ({ Name, WithDecryption }: { Name: string; WithDecryption?: boolean }) =>
    Name === '/orders/secret'
      ? { Parameter: { Value: WithDecryption === true ? 'p:w\n' : 'encrypted' } }
      : named('ParameterNotFound', 'there is none'),
});

test('a token or a password may be in an SSM parameter, and a variable or a file comes first', async () => {
  const parameter = { MOULT_CONSUL_TOKEN_PARAMETER: '/orders/secret' };
  const consul = (environment: Record<string, string>) =>
    readMemberAccess(adoptable.consul.adoption, { clients: withParameter, environment });
  expect(await consul(parameter)).toEqual({ tls: {}, login: { secret: 'p:w' } });
  expect(await consul({ ...parameter, CONSUL_HTTP_TOKEN: 'mine' })).toEqual({
    tls: {},
    login: { secret: 'mine' },
  });
  expect(await consul({ ...parameter, CONSUL_HTTP_TOKEN_FILE: join(folder, 'token') })).toEqual({
    tls: {},
    login: { secret: 'secret-1' },
  });
  for (const [where, secret] of [
    [{ MOULT_ETCD_PASSWORD_PARAMETER: '/orders/secret' }, 'p:w'],
    [{ MOULT_ETCD_PASSWORD_FILE: join(folder, 'token') }, 'secret-1'],
  ] as const)
    expect(
      await readMemberAccess(adoptable.etcd.adoption, {
        clients: withParameter,
        environment: { ETCDCTL_USER: 'root', ...where },
      }),
    ).toMatchObject({ login: { user: 'root', secret } });
});

test('a parameter that cannot be read is named with its variable', async () => {
  const environment = { MOULT_CONSUL_TOKEN_PARAMETER: '/orders/none' };
  await expect(
    readMemberAccess(adoptable.consul.adoption, { clients: withParameter, environment }),
  ).rejects.toThrow(
    'MOULT_CONSUL_TOKEN_PARAMETER: the SSM parameter /orders/none cannot be read: there is none.',
  );
});

test('the printed policy names the parameter only where it is read', () => {
  const parameter = { MOULT_ETCD_PASSWORD_PARAMETER: '/orders/secret' };
  expect(accessParameter(adoptable.etcd.adoption.login, { ETCDCTL_USER: 'root', ...parameter })).toBe(
    '/orders/secret',
  );
  expect(
    accessParameter(adoptable.etcd.adoption.login, { ETCDCTL_USER: 'root:p:w', ...parameter }),
  ).toBeUndefined();
  expect(accessParameter(adoptable.consul.adoption.login, parameter)).toBeUndefined();
});
