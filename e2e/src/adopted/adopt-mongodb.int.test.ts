import { expectReasons } from '@moult/laboratory';
import { expect, test } from 'vitest';
import { setUpReplicaSet } from './mongodb/replica-set.js';
import { type Ended, OwnersCluster } from './owners-cluster.js';

const say = (line: string): void => void process.stdout.write(`${line}\n`);

test('a replica set with TLS and authentication is adopted, upgraded from 7.0 to 8.0, and finalized', async () => {
  await using owner = await OwnersCluster.make('mongodb', say);
  const replicaSet = await setUpReplicaSet(owner);
  await using client = replicaSet.client;
  const moult = async (line: string, expected = 0): Promise<Ended> => {
    const ended = await owner.moult(line.split(' '), say, replicaSet.variables);
    expect(ended.code, ended.said).toBe(expected);
    return ended;
  };
  const status = async (): Promise<unknown> => JSON.parse((await moult('cluster status db --json')).data);
  const compatibility = (): Promise<unknown> =>
    client.db('admin').command({ getParameter: 1, featureCompatibilityVersion: 1 });
  const orders = client.db('shop').collection('orders');
  await orders.insertOne({ item: 'tea' }, { writeConcern: { w: 3 } });

  await moult('adopt db --tag Role=mongodb --reached-at private --terraform ignores-ami --yes');
  await moult(`cluster upgrade db --image ${owner.images.v2} --service-version 8.0.23`);
  const upgraded = { answer: { healthy: true, version: '8.0.23' } };
  expect(await status()).toMatchObject({
    members: [upgraded, upgraded, upgraded],
    finalization: { state: 'pending', target: '8.0' },
  });
  expectReasons(await moult('cluster finalize db', 1), ['confirmation-required']);
  expect(await compatibility()).toMatchObject({ featureCompatibilityVersion: { version: '7.0' } });

  await moult('cluster finalize db --yes');
  expect(await compatibility()).toMatchObject({ featureCompatibilityVersion: { version: '8.0' } });
  expect(await status()).toMatchObject({ finalization: { state: 'none' } });
  expect((await moult('cluster journal db')).data).toMatch(/begun .* 8\.0 .*\n.*finished .* 8\.0 /);
  expectReasons(await moult('cluster rollback db', 4), ['no-way-back']);
  expect(await orders.countDocuments({ item: 'tea' })).toBe(1);
}, 2_400_000);
