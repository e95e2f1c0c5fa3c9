import { createServer, type Server, type Socket } from 'node:net';
import type { AddressInfo } from 'node:net';
import { MemberSilent } from '@moult/member-probe';
import type { Transport, TransportRequest } from '@moult/member-probe/internal';
import { afterEach, describe, expect, it } from 'vitest';
import { postgresClient, type PostgresClient } from './client.js';
import { restartMember } from './patroni.js';

const nobody: Transport = { label: 'pg-1', request: () => Promise.reject(new Error('nobody there')) };

/** A client of a fake Patroni with one fixed response, and the requests that it received. */
function patroni(
  status: number,
  said: unknown,
): { client: PostgresClient; asked: TransportRequest[]; transport: Transport } {
  const asked: TransportRequest[] = [];
  const body = async function* (): AsyncGenerator<Uint8Array> {
    await Promise.resolve();
    yield Buffer.from(JSON.stringify(said));
  };
  const transport: Transport = {
    label: 'pg-1',
    request: (request) => {
      asked.push(request);
      return Promise.resolve({ status, headers: new Map(), body: body() });
    },
  };
  const database = { host: '127.0.0.1', port: 1, user: 'postgres', database: 'postgres' };
  const login = { name: 'operator', password: 'not-a-secret' };
  return { client: postgresClient({ database, patroni: { transport, login } }), asked, transport };
}

describe('Patroni', () => {
  it('gives a planned restart its whole deadline, in place of the start timeout', async () => {
    const { transport, asked } = patroni(200, 'restarted');
    await restartMember({ transport, deadlineMs: 2_000 }, { deadlineMs: 900_000 });
    expect(asked).toMatchObject([{ path: '/restart', body: '{"timeout":900}' }]);
  });

  it('reports the limits that a pending restart would lower', async () => {
    const { client } = patroni(200, {
      state: 'running',
      patroni: { name: 'pg-1', scope: 'shop', version: '4.1.5' },
      pending_restart: true,
      pending_restart_reason: {
        max_prepared_transactions: { old_value: '10', new_value: '0' },
        max_connections: { old_value: '100', new_value: '200' },
        wal_level: { old_value: 'logical', new_value: 'replica' },
      },
    });
    expect((await client.patroni()).fallingLimits).toEqual({ max_prepared_transactions: 10 });
  });

  it('responses of versions 3 and 4 are parsed', async () => {
    const own = { name: 'pg-1', scope: 'shop', version: '4.0.7' };
    const { client } = patroni(200, { state: 'running', role: 'primary', pause: true, patroni: own });
    expect(await client.patroni()).toEqual({ ...own, state: 'running', paused: true, unlocked: false });
    const pending = { state: 'running', pending_restart: true, patroni: own };
    expect(await patroni(200, pending).client.patroni()).toMatchObject({ pendingRestart: [] });
    const members = [
      {
        name: 'a',
        role: 'leader',
        state: 'running',
        host: '10.0.0.1',
        port: 5432,
        tags: { nofailover: true },
      },
      { name: 'b', role: 'replica', state: 'stopped', lag: 'unknown' },
    ];
    expect(await patroni(200, { members, scope: 'shop' }).client.members()).toEqual([
      { name: 'a', role: 'leader', state: 'running', address: '10.0.0.1:5432', mayLead: false },
      { name: 'b', role: 'replica', state: 'stopped', address: '?:5432', mayLead: true },
    ]);
  });

  it.each([
    [{ failover_priority: 0 }, false],
    [{ failover_priority: '-1' }, false],
    [{ failover_priority: 1 }, true],
    [{ failover_priority: 0, nofailover: false }, true],
    [{ failover_priority: 5, nofailover: true }, false],
    [{ failover_priority: null, nofailover: null, zone: 'a' }, true],
  ])('with the tags %j lets a member lead: %s', async (tags, mayLead) => {
    const members = [{ name: 'a', role: 'replica', state: 'streaming', tags }];
    expect(await patroni(200, { members }).client.members()).toMatchObject([{ name: 'a', mayLead }]);
  });

  it('gets the password only with changes, and no error contains it', async () => {
    const { client, asked } = patroni(401, 'no auth');
    const failed = await client.changeSettings({ ttl: 30 }).catch((error: unknown) => error);
    await client.settings().catch(() => null);
    expect(asked.map(({ method, headers }) => [method, 'authorization' in headers])).toEqual([
      ['PATCH', true],
      ['GET', false],
    ]);
    expect(failed).toMatchObject({ heard: 'no-rights', status: 401 });
    expect(JSON.stringify(failed) + String(failed)).not.toMatch(/not-a-secret|b3BlcmF0b3I6/);
  });

  it('with an invalid response is unreadable, and the error names the field', async () => {
    await expect(patroni(200, { state: 'running' }).client.patroni()).rejects.toThrow(/field patroni/);
  });
});

describe('PostgreSQL', () => {
  let server: Server | undefined;
  const sockets: Socket[] = [];
  afterEach(() => {
    for (const socket of sockets.splice(0)) socket.destroy();
    server?.close();
  });
  const answering = async (answer: (socket: Socket) => void): Promise<number> => {
    server = createServer((socket) => {
      sockets.push(socket);
      socket.on('error', () => undefined);
      socket.on('data', () => answer(socket));
    });
    await new Promise<void>((listening) => server?.listen(0, '127.0.0.1', listening));
    return (server.address() as AddressInfo).port;
  };
  const clientOf = (port: number, tls?: { ca: string }, deadlineMs = 20_000): PostgresClient =>
    postgresClient({
      database: {
        host: '127.0.0.1',
        port,
        user: 'postgres',
        database: 'postgres',
        ...(tls !== undefined && { tls }),
      },
      patroni: { transport: nobody },
      deadlineMs,
    });

  it('that accepts the connection and never responds times out', async () => {
    const client = clientOf(await answering(() => undefined), undefined, 100);
    const error = await client.status().catch((failed: unknown) => failed);
    expect(error).toBeInstanceOf(MemberSilent);
    expect(error).toMatchObject({ why: 'deadline', reason: 'no answer within 100 ms (PostgreSQL, status)' });
  });

  it('without TLS is not queried in plain text if certificates are given', async () => {
    const port = await answering((socket) => socket.write('N'));
    await expect(clientOf(port, { ca: '' }).status()).rejects.toThrow(/does not support SSL/);
  });

  it('that requires a password gives an error, and none is read from the environment', async () => {
    // AuthenticationCleartextPassword, https://www.postgresql.org/docs/current/protocol-message-formats.html
    const port = await answering((socket) => socket.write(Buffer.from('520000000800000003', 'hex')));
    const error = await clientOf(port)
      .status()
      .catch((failed: unknown) => failed);
    expect(error).toMatchObject({ heard: 'no-rights', says: 'it asks for a password, and none was given' });
  });
});
