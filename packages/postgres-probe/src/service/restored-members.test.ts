import { expect, test } from 'vitest';
import { allowPromotion } from './restored-members.js';

const running = '{"state":"running"}';
const restored = {
  'members/a': running,
  'members/b': '{"state":"stopped"}',
  config: '{}',
  sync: '{}',
  status: '{}',
};

async function deletedKeys(state: Record<string, string>, primary?: string) {
  const deleted: string[] = [];
  const done = await allowPromotion({
    nodes: ['a', 'b'],
    query: (node) => Promise.resolve(node === primary ? [{}] : []),
    changeSettings: () => Promise.reject(new Error('unexpected')),
    readState: () =>
      Promise.resolve(
        Object.entries(state).map(([key, value]) => ({
          key: `/service/db/${key}`,
          value: Buffer.from(value),
        })),
      ),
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
