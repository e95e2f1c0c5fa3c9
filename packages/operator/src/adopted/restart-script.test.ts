import { expect, test } from 'vitest';
import { adoptedAccount } from '../testing/adopted-account.js';
import { digestScript, readScript, storeScript } from './restart-script.js';

test('a stored script that differs from the planned one is not returned', async () => {
  const [account, cluster, planned] = [adoptedAccount(), { name: 'kv' }, digestScript('true')];
  await storeScript(account, cluster, 'true');
  expect(await readScript(account, cluster, planned)).toBe('true');
  await storeScript(account, cluster, 'false');
  expect(await readScript(account, cluster, planned)).toBeNull();
});
