import { expect, test } from 'vitest';
import { fakeCluster } from '../test-support/fake-cluster.js';
import { factsOf } from '../test-support/observations.js';

const nodes = ['pg-1', 'pg-2', 'pg-3'];

test('an unfinished index check is reported with its progress and its last error', async () => {
  const { driver } = fakeCluster({
    facts: (name) => {
      const collations = name === 'pg-3' ? [{ database: 'shop', written: '2.36', here: '2.41' }] : [];
      return { ...factsOf(name), database: { ...factsOf(name).database, collations } };
    },
    client: () => ({
      orderSeconds: () => Promise.resolve(42),
      order: (_, more) => {
        more?.onIndex?.({ checked: 2, total: 5, current: 'words_key' });
        return Promise.reject(new Error('conflict with recovery'));
      },
    }),
  });
  expect((await driver.look(nodes)).work).toMatchObject([
    {
      node: 'pg-3',
      done: 42,
      says: expect.stringMatching(/2 of 5.*words_key.*conflict with recovery/) as string,
    },
  ]);
});

test.each([
  [{}, 7_200_000],
  [{ member_slots_ttl: '5h' }, 18_000_000],
])('with the settings %j, WAL retention limits a run to %d ms for each node', async (settings, windowMs) => {
  expect((await fakeCluster({ settings }).driver.look(nodes)).catchUp).toMatchObject({
    windowMs,
    warnsOnly: true,
  });
});

test('a run prepares the primary for index checks', async () => {
  const prepared: string[] = [];
  const client = (name: string) => ({ prepareOrderChecks: () => Promise.resolve(void prepared.push(name)) });
  await fakeCluster({ client }).driver.saveSnapshot('plan', 'pg-1', { token: 't', notAfter: 60_000 });
  expect(prepared).toEqual(['pg-1']);
});
