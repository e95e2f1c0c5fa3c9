import { once } from 'node:events';
import { createServer } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import type { ClusterConnection } from '@moult/service';
import { expect, onTestFinished, test } from 'vitest';
import { describedService } from '../service.js';
import { described } from '../test-support/ledger.js';
import type { MemberTrace } from './query.js';

const http = { basic: { user: 'moult', password: '{secret.ADMIN_PASSWORD}' } };
const create = {
  defaultVersion: '1.9.2',
  download: { url: 'https://example.com/{version}.tgz', checksums: 'https://example.com/{version}.sha256' },
  install: 'true',
  start: 'exec ledgerd',
  ports: { peers: [7001] },
  secrets: ['ADMIN_PASSWORD'],
};
const password = 'pä:ss/word';
const encoded = 'bW91bHQ6cMOkOnNzL3dvcmQ=';

/** Observes a created cluster whose member quotes the login that it gets, with this status. */
async function observe(
  stored: Readonly<Record<string, string>>,
  status = 200,
): Promise<{ readonly received: readonly (string | undefined)[]; readonly shown: string }> {
  const received: (string | undefined)[] = [];
  const server = createServer(({ headers: { authorization } }, response) => {
    received.push(authorization);
    const decoded = Buffer.from(authorization?.slice('Basic '.length) ?? '', 'base64').toString();
    response.writeHead(status).end(JSON.stringify({ authorization, decoded }));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const { port } = server.address() as AddressInfo;
  const connection: ClusterConnection = {
    nodes: ['ledger-1'],
    now: Date.now,
    forward: () => Promise.resolve(() => Promise.resolve(connect(port, '127.0.0.1'))),
    secrets: () => Promise.resolve(new Map(Object.entries(stored))),
  };
  const traces: MemberTrace[] = [];
  const service = describedService(described({ http, create }), (trace) => traces.push(trace));
  const seen = await service.observer?.(connection).look(connection.nodes);
  return { received: [...new Set(received)], shown: JSON.stringify([traces, seen]) };
}

test.each([200, 401])(
  'a generated secret is sent as a Basic login, and an answer with %i does not show it',
  async (status) => {
    const { received, shown } = await observe({ 'secret-admin-password': password }, status);
    expect(received).toEqual([`Basic ${encoded}`]);
    expect(shown).toContain('Basic [secret]');
    expect(shown).toContain('moult:[secret]');
    expect(shown).not.toContain(encoded);
    expect(shown).not.toContain(password);
  },
);

test('no login is sent if its secret is not set', async () => {
  expect((await observe({})).received).toEqual([undefined]);
});

test('an adopted cluster takes the secret from its variable', () => {
  const { adoption } = describedService(described({ http }));
  expect(adoption?.secrets).toEqual({ ADMIN_PASSWORD: 'ADMIN_PASSWORD' });
});

test.each([
  [{ ...http, headers: { Authorization: 'Bearer x' } }, 'cannot be combined with the header Authorization'],
  [{ basic: { user: 'a:b', password: 'x' } }, 'without a colon'],
  [{ basic: { user: 'a' } }, 'http.basic.password: is missing'],
])('%j is refused', (given, message) => {
  expect(() => described({ http: given })).toThrow(message);
});
