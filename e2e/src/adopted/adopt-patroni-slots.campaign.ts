import { expectReasons } from '@moult/laboratory';
import { expect, test } from 'vitest';
import { type Ended, OwnersCluster } from './owners-cluster.js';
import { type OwnersPatroni, setUpPatroni, waitForFiles } from './patroni/patroni-cluster.js';

const say = (line: string): void => void process.stdout.write(`${line}\n`);
const psql = 'runuser -u postgres -- /usr/lib/postgresql/15/bin/psql -XAt -v ON_ERROR_STOP=1 -h /tmp';

/** Changes Patroni's dynamic configuration, as the cluster's owner would. */
async function configure(
  address: string,
  variables: OwnersPatroni['variables'],
  patch: object,
): Promise<void> {
  const login = [variables['PATRONI_RESTAPI_USERNAME'], variables['PATRONI_RESTAPI_PASSWORD']].join(':');
  const response = await fetch(`http://${address}:8008/config`, {
    method: 'PATCH',
    headers: { authorization: `Basic ${Buffer.from(login).toString('base64')}` },
    body: JSON.stringify(patch),
    signal: AbortSignal.timeout(10_000),
  });
  expect(response.status, await response.text()).toBe(200);
}

test('an adopted Patroni cluster loses a logical slot only if that is accepted, and keeps a declared one', async () => {
  await using owner = await OwnersCluster.make('patroni', say);
  const image = await owner.derive(owner.images.v2, 'patroni-waiting', waitForFiles);
  const { variables, member } = await setUpPatroni(owner);
  const addresses = Object.values(await owner.nodes()).map(({ address }) => address);
  const countStreaming = async (): Promise<number> =>
    (await Promise.all(addresses.map((one) => member(one).status({ deadlineMs: 10_000 })))).filter(
      ({ receiver }) => receiver?.status === 'streaming',
    ).length;
  await expect.poll(countStreaming, { timeout: 180_000, interval: 2_000 }).toBe(2);
  const moult = async (line: string, expected = 0): Promise<Ended> => {
    const ended = await owner.moult(line.split(' '), say, variables);
    expect(ended.code, ended.said).toBe(expected);
    return ended;
  };
  const findPrimary = async (): Promise<string> =>
    (await member(addresses[0] ?? '').members()).find(({ role }) => role === 'leader')?.name ?? '';
  const query = async (sql: string): Promise<string> =>
    owner.onNodes(`cd /; ${psql} -c "${sql}"`, [(await findPrimary()).replace('db.', '')]);
  // Otherwise Patroni drops every slot that it does not know, as soon as no consumer uses it.
  await configure(addresses[0] ?? '', variables, { ignore_slots: [{ name: 'feed' }, { name: 'spare' }] });
  await moult(
    'adopt db --service postgres --tag Role=patroni --reached-at private --terraform ignores-ami --yes',
  );

  await query('create table orders (item text)');
  for (const name of ['feed', 'spare'])
    await query(`select pg_create_logical_replication_slot('${name}', 'test_decoding')`);
  await query("insert into orders values ('unread')");
  const first = await findPrimary();
  const upgrade = `cluster upgrade db --image ${image} --service-version 15.20`;
  for (const line of [
    upgrade,
    'cluster switchover db --yes',
    'cluster switchover db --yes --accept-loss spare',
  ])
    expectReasons(await moult(line, 4), ['state-at-risk']);
  expect(await findPrimary()).toBe(first);
  expect(await query("select count(*) from pg_replication_slots where slot_type = 'logical'")).toContain('2');

  await configure(addresses[0] ?? '', variables, {
    ignore_slots: [{ name: 'spare' }],
    slots: { feed: { database: 'postgres', plugin: 'test_decoding' } },
  });
  // Patroni restarts each standby to give it a copy of the slot.
  const countCopies = async (): Promise<number> =>
    (await Promise.all(addresses.map((one) => member(one).status({ deadlineMs: 10_000 })))).filter(
      ({ logicalSlots = [] }) => logicalSlots.includes('feed'),
    ).length;
  await expect.poll(countCopies, { timeout: 180_000, interval: 2_000 }).toBe(3);
  await expect.poll(countStreaming, { timeout: 180_000, interval: 2_000 }).toBe(2);
  await moult('cluster switchover db --yes --accept-loss spare');
  expect(await findPrimary()).not.toBe(first);
  expect(await query("select data from pg_logical_slot_peek_changes('feed', null, null)")).toContain(
    'unread',
  );
}, 1_200_000);
