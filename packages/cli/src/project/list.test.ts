import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { builtInServices } from '../built-in.js';
import { captureOutput } from '../testing/capture-output.js';
import { list } from './list.js';

async function listEnvironments(environments: object): Promise<void> {
  const folder = await mkdtemp(join(tmpdir(), 'moult-list-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const cluster = {
    name: 'orders',
    service: { name: 'etcd', version: '3.5.30' },
    environments,
  };
  await writeFile(
    join(folder, 'moult.config.ts'),
    `import { defineCluster } from '@moult/moult';\nexport default defineCluster(${JSON.stringify(cluster)});\n`,
  );
  return list({ args: [], options: { json: true }, environment: {}, services: builtInServices, folder });
}

test.each([
  [{ aproval: 'canary' }, 'has no key aproval'],
  [
    { maintenance: { timeZone: 'Europe/Berln', windows: [{ start: '1:00', end: '2:00' }] } },
    'checks.maintenance.timeZone',
  ],
  [{ hooks: [{ name: 'a b', on: ['run-end'], command: ['true'] }] }, 'checks.hooks[0].name'],
])('list refuses the checks %j, and names their environment', async (checks, message) => {
  const listed = listEnvironments({ prod: { checks } });
  await expect(listed).rejects.toThrow(message);
  await expect(listed).rejects.toThrow('orders in prod: ');
});

test('list marks the environment that receives copies of backups', async () => {
  const { stdout } = await captureOutput(async () => {
    await listEnvironments({
      prod: { region: 'eu-west-2', backup: { copyTo: 'dr' } },
      dr: { region: 'eu-west-1' },
    });
    return 0;
  });
  const entries = JSON.parse(stdout) as { copyDestination?: true }[];
  expect(entries.map(({ copyDestination }) => copyDestination)).toEqual([undefined, true]);
});
