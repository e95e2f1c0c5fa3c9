import { expect, test } from 'vitest';
import { fakeCluster } from '../test-support/fake-cluster.js';
import { factsOf } from '../test-support/observations.js';
import type { MemberFacts } from './observation.js';

const megabyte = 1024 * 1024;

function withPosition(name: string, position: number, silentMs = 0): MemberFacts {
  const { database, ...rest } = factsOf(name);
  const receiver = database.receiver && { ...database.receiver, received: position, silentMs };
  return { ...rest, database: { ...database, position, receiver } };
}

/** Observes members whose state `facts` gives for each of their queries. `pg-1` is the primary. */
async function observe(facts: (name: string, query: number) => MemberFacts) {
  const queries = new Map<string, number>();
  const { driver } = fakeCluster({
    client: (name) => ({
      status: () => {
        queries.set(name, (queries.get(name) ?? 0) + 1);
        return Promise.resolve(facts(name, queries.get(name) ?? 0).database);
      },
    }),
  });
  const { members } = await driver.look(['pg-1', 'pg-2', 'pg-3']);
  const healthy = members.map(({ answer }) => answer.kind === 'answered' && answer.healthy);
  return { healthy, queries: [...queries.values()] };
}

/** The primary writes 40 MB/s, and each standby is some milliseconds behind it. */
function writeSteadily(behindMs: Record<string, number>) {
  const began = performance.now();
  return (name: string) =>
    withPosition(name, 40_000 * (600_000 + Math.round(performance.now() - began) - (behindMs[name] ?? 0)));
}

test.each([
  [60, 5],
  [700, 5],
])(
  'under steady writes, all members are healthy with standbys %d ms and %d ms behind',
  async (slow, fast) => {
    const { healthy } = await observe(writeSteadily({ 'pg-2': slow, 'pg-3': fast }));
    expect(healthy).toEqual([true, true, true]);
  },
);

test('under steady writes, only a standby that is a minute behind is unhealthy', async () => {
  const { healthy } = await observe(writeSteadily({ 'pg-2': 60_000, 'pg-3': 60 }));
  expect(healthy).toEqual([true, false, true]);
});

test('standbys that were queried just before an idle primary wrote are queried again', async () => {
  const first: Record<string, MemberFacts> = {
    'pg-2': withPosition('pg-2', 100 * megabyte - 200, 8_000),
    'pg-3': withPosition('pg-3', 84 * megabyte),
  };
  expect(
    await observe(
      (name, query) => (query === 1 ? first[name] : undefined) ?? withPosition(name, 100 * megabyte),
    ),
  ).toEqual({ healthy: [true, true, true], queries: [1, 2, 2] });
});

test('a standby that is caught up or receiving is queried once', async () => {
  const { queries } = await observe((name) =>
    name === 'pg-3' ? withPosition(name, 100 * megabyte - 200) : withPosition(name, 100 * megabyte, 8_000),
  );
  expect(queries).toEqual([1, 1, 1]);
});
