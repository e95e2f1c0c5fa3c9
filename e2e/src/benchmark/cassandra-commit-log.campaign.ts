import { join } from 'node:path';
import { imageStore, Laboratory } from '@moult/laboratory';
import { expect, test } from 'vitest';
import { CassandraApplication } from '../own-cluster/cassandra-application.js';
import { loadService } from '../own-cluster/load-service.js';
import { defineSmallCluster } from '../own-cluster/small-cluster.js';
import { TeamFolder } from '../own-cluster/team-folder.js';

/** The window of `group` is short, because every write waits for its end. */
const modes = {
  periodic: { commitlog_sync: 'periodic', commitlog_sync_period: '10000ms' },
  batch: { commitlog_sync: 'batch' },
  group: { commitlog_sync: 'group', commitlog_sync_group_window: '2ms' },
};

const runs = 5;
const runMs = 2_000;

const findMedian = (values: readonly number[]) =>
  values.toSorted((one, other) => one - other)[values.length >> 1] ?? NaN;

test('Cassandra takes writes at QUORUM in each mode of its commit log', async () => {
  await using team = await TeamFolder.withCheckout();
  const service = await loadService('cassandra');
  await using lab = await Laboratory.open(service, 3, [], { imageStore });
  await defineSmallCluster(team, lab, 'cassandra');
  await team.edit('"volume":', '"clients":["10.0.0.0/8"],"volume":');
  await team.moult('apply dev --yes');
  await team.moult('access dev issue shop --out shop');
  const { nodes } = await lab.describe();
  const shop = new CassandraApplication(
    join(team.path, 'shop'),
    nodes.map(({ serviceAddress }) => serviceAddress),
  );
  await shop.createTable('orders');
  for (const [mode, settings] of Object.entries(modes)) {
    const restart = `echo '${JSON.stringify(settings)}' >/usr/lib/moult/synced-writes.json\nsystemctl restart cassandra`;
    await Promise.all(nodes.map(({ name }) => lab.root(name, restart)));
    await expect
      .poll(() => shop.compareReplicas('orders').then(() => 'up', String), {
        timeout: 180_000,
        interval: 2_000,
      })
      .toBe('up');
    await shop.measureWrites('orders', { clients: 32, ms: 3 * runMs });
    for (const clients of [1, 32]) {
      const rates: number[] = [];
      for (let run = 0; run < runs; run += 1)
        rates.push(await shop.measureWrites('orders', { clients, ms: runMs }));
      process.stdout.write(
        `${mode}, ${String(clients)} clients: ${findMedian(rates).toFixed(0)} writes/s (${rates.map(Math.round).join(', ')})\n`,
      );
    }
  }
}, 1_200_000);
