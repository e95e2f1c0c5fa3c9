import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import { createStoredAuthority, readAuthority } from '@moult/etcd-probe/internal';
import { afterEach, expect, test } from 'vitest';
import { adoptable } from '../testing/adopted-account.js';
import {
  readShownCertificates,
  expiryLines,
  findUnreadCertificates,
  readCertificateExpiry,
} from './certificate-ends.js';
import { connectionOf, type MemberReach } from './cluster/member-reach.js';

const dayMs = 86_400_000;
const now = Date.parse('2027-01-10T12:00:00Z');
const ended = { notBefore: new Date('2026-01-01T00:00:00Z'), notAfter: new Date('2027-01-22T00:00:00Z') };

const closing: (() => void)[] = [];
afterEach(() => closing.splice(0).forEach((close) => close()));

/** A TLS server that presents this certificate and requests a client certificate. TLS starts after `opening` bytes. */
async function served(pair: string, opening: number): Promise<number> {
  const sockets: Socket[] = [];
  const server = createServer((socket) => {
    sockets.push(socket);
    socket.on('error', () => undefined);
    const begin = (): void => {
      new TLSSocket(socket, { isServer: true, cert: pair, key: pair, requestCert: true }).on(
        'error',
        () => undefined,
      );
    };
    if (opening === 0) begin();
    else
      socket.once('readable', () => {
        expect(socket.read(1)).toEqual(Buffer.of(opening));
        begin();
      });
  });
  await new Promise<void>((listening) => server.listen(0, '127.0.0.1', listening));
  closing.push(() => {
    for (const socket of sockets) socket.destroy();
    server.close();
  });
  return (server.address() as AddressInfo).port;
}

async function pairOf(): Promise<string> {
  const authority = await readAuthority(await createStoredAuthority('owner', ended));
  return authority.issue({ name: 'etcd-1', dns: [], ips: [], uses: ['server'] });
}

test("a certificate's expiry is read, also on Consul's RPC port, where a marker byte starts TLS", async () => {
  const pair = await pairOf();
  for (const opening of [0, 3]) {
    const port = await served(pair, opening);
    const stream = connect({ host: '127.0.0.1', port });
    const ends = await readCertificateExpiry(stream, {}, opening === 0 ? undefined : Uint8Array.of(opening));
    expect(ends).toBe(ended.notAfter.getTime());
  }
});

test('the certificates on the API ports of an adopted cluster are checked for expiry', async () => {
  const port = await served(await pairOf(), 0);
  const api = { scheme: 'https', host: '127.0.0.1', port } as const;
  const node = (name: string) => ({ name, address: '127.0.0.1', api });
  const reach = {
    nodes: [node('etcd-1')],
    // In this fake connection, only the first member is reachable, and its server completes only the TLS handshake.
    forward: (name: string) =>
      name === 'etcd-1'
        ? Promise.resolve(() => Promise.resolve(connect({ host: '127.0.0.1', port })))
        : Promise.reject(new Error('no way there')),
    access: { tls: {} },
    now: () => now,
  } as unknown as MemberReach;
  const nodes = [node('etcd-1'), node('etcd-2')];
  const { shown, unread } = await readShownCertificates(
    adoptable.etcd.adoption,
    nodes,
    reach,
    connectionOf(reach),
  );
  const [said, ...more] = expiryLines(shown, now);
  expect(said).toContain(
    `Certificates expire on 2027-01-22, in 11 days: etcd-1 (port ${String(port)}). Members and clients reject expired certificates`,
  );
  expect(more).toEqual([]);
  // The peer ports of neither member can be listed, but only the first one answers.
  const members = [
    { node: 'etcd-1', answer: { kind: 'answered' } },
    { node: 'etcd-2', answer: { kind: 'silent' } },
  ] as never;
  expect(findUnreadCertificates(members, unread)).toMatchObject([{ severity: 'unknown', subject: 'etcd-1' }]);
});

test('certificates are reported from 60 days before their expiry, grouped by day', () => {
  const at = (node: string, port: number, days: number) => ({ node, port, ends: now + days * dayMs });
  expect(expiryLines([at('a', 2379, 61)], now)).toEqual([]);
  const lines = expiryLines(
    [at('a', 2379, 60), at('a', 2380, 60), at('b', 2379, 60), at('b', 2380, -1)],
    now,
  );
  expect(lines).toEqual([
    expect.stringContaining('Certificates expired on 2027-01-09: b (port 2380).'),
    expect.stringContaining(
      'Certificates expire on 2027-03-11, in 60 days: a (port 2379 and 2380), b (port 2379).',
    ),
  ]);
});
