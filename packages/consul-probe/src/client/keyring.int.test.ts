import { randomBytes } from 'node:crypto';
import { httpTransport } from '@moult/member-probe';
import { expect, it } from 'vitest';
import { Cluster } from '../test-support/cluster.js';
import { consulKeyring } from './keyring.js';

const newKey = (): string => randomBytes(32).toString('base64');

it('a real cluster installs a new gossip key, uses it, and removes the old one', async () => {
  const [old, key] = [newKey(), newKey()];
  await using cluster = await Cluster.start({ extra: `encrypt = "${old}"` });
  const [first] = cluster.members;
  if (first === undefined) throw new Error('a member was expected');
  const api = { scheme: 'http', host: first.spec.address, port: 8500 } as const;
  const keyring = consulKeyring(httpTransport(api));
  const keys = async (): Promise<readonly (readonly [string, ReadonlyMap<string, number>])[]> =>
    (await keyring.rings()).map(({ name, keys: found }) => [name, found]);

  expect(await keys()).toEqual([['LAN of dc1', new Map([[old, 3]])]]);
  // A key that is not installed cannot be used, and the primary key cannot be removed.
  await expect(keyring.use(key)).rejects.toThrow();
  await expect(keyring.remove(old)).rejects.toThrow();
  await keyring.install(key);
  await keyring.install(key);
  await keyring.use(key);
  await keyring.remove(old);
  await keyring.remove(old);
  expect(await keys()).toEqual([['LAN of dc1', new Map([[key, 3]])]]);
  await cluster.settled();
});
