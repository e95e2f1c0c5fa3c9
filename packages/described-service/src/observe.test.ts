import { expect, test } from 'vitest';
import { rulesOf } from './rules.js';
import { describedService } from './service.js';
import { described, LedgerCluster, nodes } from './test-support/ledger.js';

test('a member that seems to lag is read again after the leader', async () => {
  await using cluster = new LedgerCluster();
  const positions = [40, 9_000];
  cluster.index = 2_000;
  cluster.second = {
    get index() {
      return positions.shift();
    },
  };
  const driver = describedService(described()).driver({
    connection: await cluster.connect(),
    rules: rulesOf(described()),
    snapshots: '',
  });
  const { members } = await driver.look(nodes);
  expect(members.map(({ answer }) => answer)).toMatchObject([
    { appliedIndex: 2_000 },
    { healthy: true, appliedIndex: 9_000 },
    { appliedIndex: 2_000 },
  ]);
});
