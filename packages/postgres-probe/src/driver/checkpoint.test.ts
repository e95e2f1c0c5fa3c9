import { expect, it } from 'vitest';
import { PostgresRefused } from '../client/refusal.js';
import { fakeCluster } from '../test-support/fake-cluster.js';

const call = { token: 't', notAfter: 60_000 };
const asked = { member: 'pg-1', question: 'checkpoint' };

it('a sentinel follows one attempt at a checkpoint, whose failure does not prevent it', async () => {
  const before: number[] = [];
  const shortenReplay = () => {
    before.push(cluster.changes.length);
    return Promise.reject(new PostgresRefused(asked, '42501', 'no'));
  };
  const cluster = fakeCluster({ client: () => ({ shortenReplay }) });
  expect(await cluster.driver.saveSnapshot('plan', 'pg-1', call)).toMatchObject({ kind: 'done' });
  expect(before).toEqual([cluster.changes.length - 1]);
  await cluster.driver.saveSnapshot('plan', 'pg-1', call);
  expect(before).toHaveLength(1);
});

it.each([
  [{}, [0]],
  [{ isUrgent: true as const }, []],
])('a switchover follows a checkpoint unless it is urgent: %j', async (urgency, expected) => {
  const before: number[] = [];
  const shortenReplay = () => {
    before.push(cluster.changes.length);
    return Promise.reject(new PostgresRefused(asked, '42501', 'no'));
  };
  const cluster = fakeCluster({ client: () => ({ shortenReplay }) });
  await cluster.driver.transferLeadership('pg-1', 'pg-2', { ...call, ...urgency });
  expect([before, cluster.changes.length]).toEqual([expected, 1]);
  await cluster.driver.transferLeadership('pg-1', 'pg-2', { ...call, ...urgency });
  expect(before).toEqual(expected);
});
