import { expect, onTestFinished, test, vi } from 'vitest';
import { CqlMember } from '../client/member.js';
import { rebuild } from './rebuild.js';

/** Lists what only db-3 has. Each peer that responds knows keyspaces with these replication factors. */
function listOnlyCopies(factors: Readonly<Record<string, Readonly<Record<string, number>>>>) {
  const spy = vi.spyOn(CqlMember.prototype, 'run').mockImplementation(function (this: CqlMember, { name }) {
    const known = factors[this.node];
    if (known === undefined) return Promise.reject(new Error('down'));
    const rows: Record<string, object[]> = {
      'system.local': [{ release_version: '5.0.9', tokens: ['1'] }],
      'system.peers_v2': [{ peer: '10.0.0.3', tokens: ['3'] }],
      'system_schema.keyspaces': Object.entries(known).map(([keyspace, factor]) => ({
        keyspace_name: keyspace,
        replication: { class: 'x.SimpleStrategy', replication_factor: String(factor) },
      })),
    };
    return Promise.resolve(rows[name] ?? []);
  });
  onTestFinished(() => spy.mockRestore());
  const connection = {
    nodes: ['db-1', 'db-2'],
    secrets: () => Promise.resolve(new Map([['addresses', '10.0.0.3 db-3']])),
  };
  const node = { name: 'db-3', zone: 'c', serviceAddress: '10.0.0.3' };
  return rebuild.listOnlyCopies?.(
    { connection: connection as never, node },
    { environment: 'prod', cluster: 'db', nodes: [node] },
  );
}

test('a keyspace with one replica is listed even if only one peer knows it', async () => {
  expect(await listOnlyCopies({ 'db-1': { shop: 2 }, 'db-2': { shop: 2, solo: 1 } })).toEqual([
    { name: 'solo', what: 'a part of the keyspace solo' },
  ]);
  expect(await listOnlyCopies({ 'db-2': { shop: 2 } })).toEqual([]);
});

test('peers that do not respond give no list', async () => {
  await expect(listOnlyCopies({})).rejects.toThrow('no peer of db-3');
});
