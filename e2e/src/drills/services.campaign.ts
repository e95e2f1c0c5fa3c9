import { expect, test, vi } from 'vitest';
import { listSkipped, runDrill } from './run-drill.js';

vi.setConfig({ testTimeout: 5_400_000 });

const passwords = 'rotate the passwords';

/** The default version of ZooKeeper has no pinned jars. */
const versions: Readonly<Record<string, string>> = { zookeeper: '3.9.6' };

test.each([
  ['consul', [passwords]],
  ['postgres', []],
  ['mongodb', []],
  ['cassandra', []],
  ['zookeeper', [passwords, 'revoke one login, and issue another']],
  ['kafka', [passwords, 'take a backup', "damage every member's data, and restore"]],
])('%s passes the recovery drill', async (service, skipped) => {
  expect(listSkipped(await runDrill(service, { version: versions[service] }))).toEqual(skipped);
});
