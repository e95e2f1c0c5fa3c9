import { expect, test } from 'vitest';
import { adoptable } from '../../testing/adopted-account.js';
import { apiPlaces, findApi, nameInCertificate, notFound } from './member-api.js';

test('the default port is tried first, on loopback if possible, and peer ports are skipped', () => {
  const listens = [
    { host: '10.0.0.5', port: 2379 },
    { host: '0.0.0.0', port: 2380 },
    { host: '::', port: 2381 },
    { host: '127.0.0.1', port: 2379 },
  ];
  expect(apiPlaces(adoptable.etcd.adoption.ports, listens)).toEqual([
    { host: '127.0.0.1', port: 2379 },
    { host: '127.0.0.1', port: 2381 },
  ]);
  expect(apiPlaces(adoptable.etcd.adoption.ports, listens.slice(0, 2))).toEqual([
    { host: '10.0.0.5', port: 2379 },
  ]);
  expect(
    apiPlaces(
      adoptable.consul.adoption.ports,
      [8300, 8501, 8500].map((port) => ({ host: '::', port })),
    ),
  ).toEqual([
    { host: '127.0.0.1', port: 8500 },
    { host: '127.0.0.1', port: 8501 },
  ]);
});

test('if the declared port is closed, no request goes to another one', async () => {
  const pinged: string[] = [];
  const adoption = {
    ...adoptable.etcd.adoption,
    ports: { usual: [8080], others: [], onlyUsual: true as const },
    ping: (_: unknown, node: string) => Promise.resolve(pinged.push(node)),
  };
  const reach = { access: { tls: {} }, now: () => 0 } as Parameters<typeof findApi>[2];
  const find = (...ports: number[]) =>
    findApi(
      { ...adoptable.etcd, adoption },
      ports.map((port) => ({ host: '::', port })),
      reach,
      'a',
    );
  expect(await find(2181, 3888)).toMatchObject({
    finding: {
      reason: 'api-unreachable',
      says: 'etcd does not listen on port 8080; its open ports: 2181, 3888.',
    },
  });
  expect(pinged).toEqual([]);
  expect(await find(2181, 8080)).toMatchObject({ api: { port: 8080 } });
});

// The error that Node.js reports when a certificate does not match the host name.
const differs = "Hostname/IP does not match certificate's altnames:";
test.each([
  [`${differs} IP: 127.0.0.1 is not in the cert's list: 10.0.0.5, 10.0.0.6 (/version)`, '10.0.0.5'],
  [`${differs} IP: 127.0.0.1 is not in the cert's list:  (/version)`, 'localhost'],
  [
    `${differs} Host: localhost. is not in the cert's altnames: DNS:*.etcd.test (/version)`,
    'member.etcd.test',
  ],
  [`${differs} Host: localhost. is not cert's CN: kv-1`, 'kv-1'],
  ['socket hang up (/version)', null],
])('%s: the certificate is checked by %s', (because, name) => {
  expect(nameInCertificate(because)).toBe(name);
});

test.each([
  ['unable to verify the first certificate', /ETCDCTL_CACERT/],
  ['sslv3 alert bad certificate', /ETCDCTL_CERT and ETCDCTL_KEY/],
  ['(SSH) Channel open failure: administratively prohibited', /AllowTcpForwarding yes/],
])('the finding for %s names what to set', (because, next) => {
  const found = notFound(adoptable.etcd, 'a', [`https://127.0.0.1:2379: ${because}`]);
  expect(found).toMatchObject({ kind: 'refused', next: expect.stringMatching(next) as string });
});
