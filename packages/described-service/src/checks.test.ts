import { expect, test } from 'vitest';
import { rulesOf } from './rules.js';
import { describedService } from './service.js';
import { described, LedgerCluster, nodes } from './test-support/ledger.js';

/** Observes the ledger cluster as a plan does, with these keys changed in its description. */
async function observe(changes: Record<string, unknown>, prepare?: (cluster: LedgerCluster) => void) {
  await using cluster = new LedgerCluster();
  prepare?.(cluster);
  const loaded = described(changes);
  const rules = rulesOf(loaded);
  const input = { connection: await cluster.connect(), rules, snapshots: '' };
  const seen = await describedService(loaded).driver(input).look(nodes);
  return { ...seen, rules, answer: seen.members[1]?.answer };
}

const unknown = [expect.stringMatching(/^it is unknown which data/)];

test.each([
  ["['a', 'b', 'a']", ['a', 'b'], []],
  ['[]', [], []],
  ['status.lone', [], unknown],
  ['status.id', [], unknown],
  ['[1]', [], unknown],
])('the downtime %s has the names %j, and blocks with %j', async (items, names, stopBlockers) => {
  const because = 'it has {one} copy';
  const safeToStop = { downtime: [{ items, because }], checks: [{ that: 'true', otherwise: 'never' }] };
  expect((await observe({ safeToStop })).answer).toMatchObject({
    downtime: names.map((name) => ({ name, because })),
    stopBlockers,
  });
});
