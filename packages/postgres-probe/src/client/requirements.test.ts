import { expect, test } from 'vitest';
import { fakeCluster } from '../test-support/fake-cluster.js';
import { PostgresRefused } from './refusal.js';
import { testRequirements } from './requirements.js';

/** Checks a member whose second database has a library that fails to load with this SQLSTATE. */
function check(code: string) {
  const requirements = () =>
    testRequirements((work, database) =>
      work({
        query: (text) => {
          if (text === 'load vector')
            return Promise.reject(new PostgresRefused({ member: 'pg-2', question: text }, code, 'failed'));
          if (text.includes('pg_database')) return Promise.resolve([{ name: 'postgres' }, { name: 'shop' }]);
          return Promise.resolve(
            database === 'shop' && text.includes('probin')
              ? [{ name: 'vector', statement: 'load vector' }]
              : [],
          );
        },
      }),
    );
  return fakeCluster({ client: () => ({ requirements }) }).driver.checkImage?.('pg-2');
}

test('a library that does not load is found in any database', async () => {
  expect((await check('58P01'))?.requirements).toContainEqual({ name: 'vector', problem: 'failed' });
});

test.each(['57P01', '40001', '53300'])('the error %s says nothing about the image', async (code) => {
  await expect(check(code)).rejects.toMatchObject({ code });
});
