import { expect, test } from 'vitest';
import { fakeAgent } from '../test-support/fake-agent.js';
import { consulKeyring } from './keyring.js';

const [old, key] = ['b2xk', 'bmV3'];

test('rings are read with how many agents have each key', async () => {
  const json = [
    { WAN: true, Datacenter: 'prod', Segment: '', Keys: { [old]: 1 }, NumNodes: 1 },
    { WAN: false, Datacenter: 'prod', Segment: '', Keys: { [old]: 4, [key]: 3 }, NumNodes: 4 },
  ];
  expect(await consulKeyring(fakeAgent(() => ({ json })).transport).rings()).toEqual([
    { name: 'WAN of prod', agents: 1, keys: new Map([[old, 1]]) },
    {
      name: 'LAN of prod',
      agents: 4,
      keys: new Map([
        [old, 4],
        [key, 3],
      ]),
    },
  ]);
});

test('since 1.10 Consul reports the primary key', async () => {
  const keys = { Keys: { [old]: 3, [key]: 3 }, PrimaryKeys: { [key]: 3 } };
  const json = [{ WAN: false, Datacenter: 'prod', ...keys, NumNodes: 3 }];
  const [ring] = await consulKeyring(fakeAgent(() => ({ json })).transport).rings();
  expect(ring?.inUse).toEqual([key]);
});

test('a key is installed, used and removed by Consul’s own three calls', async () => {
  const agent = fakeAgent(() => ({ text: '' }));
  const keyring = consulKeyring(agent.transport);
  await keyring.install(key);
  await keyring.use(key);
  await keyring.remove(old);
  expect(agent.requests.map(({ method, path, body }) => [method, path, body])).toEqual([
    ['POST', '/v1/operator/keyring', '{"Key":"bmV3"}'],
    ['PUT', '/v1/operator/keyring', '{"Key":"bmV3"}'],
    ['DELETE', '/v1/operator/keyring', '{"Key":"b2xk"}'],
  ]);
});

test('no error shows a key', async () => {
  const refusing = consulKeyring(
    fakeAgent(() => ({ status: 500, text: '1/3 nodes reported failure' })).transport,
  );
  await expect(refusing.install(key)).rejects.toThrow(/^(?!.*bmV3).*1\/3 nodes reported failure/);
  const json = [{ WAN: false, Datacenter: 'prod', Keys: { [key]: 'many' }, NumNodes: 'x' }];
  const failed = consulKeyring(fakeAgent(() => ({ json })).transport).rings();
  await expect(failed).rejects.toThrow(/^(?!.*bmV3).*NumNodes/);
});
