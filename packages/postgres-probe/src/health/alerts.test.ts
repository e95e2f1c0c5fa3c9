import { expect, test } from 'vitest';
import type { DatabaseStatus } from '../client/status.js';
import { fakeCluster } from '../test-support/fake-cluster.js';
import { factsOf } from '../test-support/observations.js';

/** Observes a cluster in which `pg-2` differs, and returns its alerts. A plan must show each of them. */
async function listAlerts(database: Partial<DatabaseStatus>, paused = false) {
  const { alerts = [], cautions } = await fakeCluster({
    facts: (name) => {
      const facts = factsOf(name);
      if (name !== 'pg-2') return facts;
      return {
        ...facts,
        database: { ...facts.database, ...database },
        patroni: { ...facts.patroni, paused },
      };
    },
  }).driver.look(['pg-1', 'pg-2', 'pg-3']);
  expect(cautions).toEqual(alerts.map(({ message }) => message));
  return alerts.map(({ severity, kind, subject = 'the cluster' }) => `${severity} ${kind} on ${subject}`);
}

test.each<[Partial<DatabaseStatus>, string[]]>([
  [{ undurableSettings: {}, connections: { used: 87, limit: 97 } }, []],
  [{ undurableSettings: { fsync: 'off' } }, ['critical durability-off on pg-2']],
  [{ undurableSettings: { synchronous_commit: 'local' } }, ['critical durability-off on pg-2']],
  [{ connections: { used: 88, limit: 97 } }, ['warning connections-exhausted on pg-2']],
  [{ connections: { used: 97, limit: 97 } }, ['critical connections-exhausted on pg-2']],
])('a member with %j has the alerts %j', async (database, alerts) => {
  expect(await listAlerts(database)).toEqual(alerts);
});

test('a pause is critical, whichever member reports it', async () => {
  expect(await listAlerts({}, true)).toEqual(['critical failover-paused on the cluster']);
});
