import { expect, test } from 'vitest';
import { noteBoots, takeCounts } from './boots.js';
import { setUpReplicaSet } from './mongodb/replica-set.js';
import { OwnersCluster } from './owners-cluster.js';
import { OwnersTraffic } from './owners-traffic.js';

const say = (line: string): void => void process.stdout.write(`${line}\n`);

test('MongoDB on XFS, installed by user data, is adopted and rebooted under traffic', async () => {
  await using owner = await OwnersCluster.make('mongodb-xfs', say);
  const replicaSet = await setUpReplicaSet(owner);
  await using client = replicaSet.client;
  const orders = client.db('shop').collection<{ _id: string; value: string }>('orders');
  await using traffic = new OwnersTraffic(
    {
      write: async (_, key) => {
        await orders.insertOne({ _id: key, value: btoa(key) });
      },
      read: async (_, key) => (await orders.findOne({ _id: key }))?.value ?? null,
    },
    ['the replica set'],
  );
  await traffic.served();
  const moult = async (line: string) => {
    const ended = await owner.moult(line.split(' '), say, replicaSet.variables);
    expect(ended.code, ended.said).toBe(0);
    return ended;
  };

  const adopted = await moult('adopt db --tag Role=mongodb-xfs --reached-at private --yes --json');
  expect(JSON.parse(adopted.data)).toMatchObject({
    cluster: { nodes: [{ mount: { type: 'xfs' } }, {}, {}] },
    strategies: ['restart', 'reboot', 'run'],
  });
  expect(adopted.data).toContain('only if that is blank');

  await noteBoots(owner);
  const rebooted = await moult('cluster restart db --reboot --yes');
  expect(rebooted.said).toContain('mongod.service does not wait for /var/lib/mongodb at boot');
  expect(await takeCounts(owner)).toEqual([1, 1, 1]);
  expect(await traffic.lost()).toEqual([]);
  say(`${String(traffic.writes)} writes acknowledged`);
}, 2_400_000);
