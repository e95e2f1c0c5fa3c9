import { expect, test } from 'vitest';
import { allowPromotion, removeForeignMembers } from './restored-members.js';

const running = '{"state":"running"}';
const restored = {
  'members/a': running,
  'members/b': '{"state":"stopped"}',
  config: '{}',
  sync: '{}',
  status: '{}',
};

function toEntries(state: Record<string, string>) {
  return Object.entries(state).map(([key, value]) => ({
    key: `/service/db/${key}`,
    value: Buffer.from(value),
  }));
}

async function deletedKeys(state: Record<string, string>, primary?: string) {
  const deleted: string[] = [];
  const done = await allowPromotion({
    nodes: ['a', 'b'],
    query: (node) => Promise.resolve(node === primary ? [{}] : []),
    changeSettings: () => Promise.reject(new Error('unexpected')),
    readState: () => Promise.resolve(toEntries(state)),
    deleteState: (key) => Promise.resolve(deleted.push(key)),
  }).then(
    () => true,
    () => false,
  );
  return { done, deleted };
}

test('the state that blocks the promotion of the only running member is deleted', async () => {
  expect(await deletedKeys(restored)).toEqual({
    done: false,
    deleted: ['/service/db/sync', '/service/db/status'],
  });
});

test.each([
  ['two members run', { 'members/b': running }],
  ['no member runs', { 'members/a': '{}' }],
  ['a member holds the leader key', { leader: 'b' }],
])("Patroni's state is kept while %s", async (_, changes) => {
  expect(await deletedKeys({ ...restored, ...changes })).toEqual({ done: false, deleted: [] });
});

test("Patroni's state is kept once there is a primary", async () => {
  expect(await deletedKeys(restored, 'a')).toEqual({ done: true, deleted: [] });
});

const announce = (address: string) => JSON.stringify({ conn_url: `postgres://${address}:5432/postgres` });

/** The keys that are removed from this state in a cluster whose nodes `a` and `b` have the addresses 10.0.0.1 and 10.0.0.2. */
async function listRemovedKeys(state: Record<string, string>): Promise<readonly string[]> {
  const deleted: string[] = [];
  const members = {
    readState: () => Promise.resolve(toEntries({ config: '{}', initialize: '7', sync: '{}', ...state })),
    deleteState: (key: string) => Promise.resolve(deleted.push(key.replace('/service/db/', ''))),
  };
  await removeForeignMembers(members, [
    { name: 'a', serviceAddress: '10.0.0.1' },
    { name: 'b', serviceAddress: '10.0.0.2' },
  ]);
  return deleted;
}

test("the source's leader lock and members are removed from a copy, the lock first", async () => {
  const source = { 'members/a': announce('10.0.0.11'), 'members/c': announce('10.0.0.2'), leader: 'a' };
  expect(await listRemovedKeys(source)).toEqual(['leader', 'members/a', 'members/c']);
});

test("the cluster's own members and their lock are kept, so that a resumed restore deposes no leader", async () => {
  const state = { 'members/a': announce('10.0.0.1'), 'members/b': announce('10.0.0.12'), leader: 'a' };
  expect(await listRemovedKeys(state)).toEqual(['members/b']);
});
