import { readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { imageStore } from '@moult/laboratory';
import { expect, test } from 'vitest';
import { terraformVariables } from '../own-cluster/small-cluster.js';
import { TeamFolder } from '../own-cluster/team-folder.js';
import { buildGoArchive } from '../test-support/go-archive.js';

const commit =
  'git init -q && git add moult.config.ts && git -c user.name=a -c user.email=a@example.com commit -qm a';

/** Settings make the boot test of each image check the merged configuration. */
const settings: Readonly<Record<string, object>> = {
  '3.5.36': { 'experimental-initial-corrupt-check': true },
  '3.6.17': { 'feature-gates': 'CompactHashCheck=true' },
  '3.7.4': { 'feature-gates': 'CompactHashCheck=true' },
  '1.14.11': { limits: { http_max_conns_per_client: 400 } },
};

/** Rehearses the folder's definition, and returns the output and the record. */
async function rehearse(team: TeamFolder) {
  team.variables = { ...terraformVariables(), MOULT_HOME: dirname(imageStore) };
  const said = await team.moult('rehearse --record record.json');
  process.stdout.write(said);
  const text = await readFile(join(team.path, 'record.json'), 'utf8');
  type Side = { serviceVersion: string; definition: { service: { version: string } } };
  return { said, ...(JSON.parse(text) as { from: Side; to: Side }) };
}

test.each([
  ['etcd', '3.5.36', '3.6.17', 12],
  ['etcd', '3.6.17', '3.7.4', 13],
  ['consul', '1.14.11', '1.14.11', 13],
] as const)(
  'a rehearsal upgrades %s %s to %s on Debian %i',
  async (name, before, after, debian) => {
    await using team = await TeamFolder.installPacked();
    const define = async (version: string, image: object): Promise<void> => {
      const service = {
        name,
        version,
        settings: settings[version],
        source: await buildGoArchive(name, version),
      };
      const definition = JSON.stringify({ name, service, image, environments: { prod: {} } });
      await team.write(
        'moult.config.ts',
        `import { defineCluster } from '@moult/moult';\nexport default defineCluster(${definition});\n`,
      );
    };
    await define(before, { debian: 12 });
    expect(await team.run('sh', '-c', commit)).toEqual({ code: 0, said: '' });
    await define(after, { debian });
    const { from, to } = await rehearse(team);
    expect([from.serviceVersion, to.serviceVersion]).toEqual([before, after]);
  },
  3_600_000,
);

test('the unedited file of init etcd passes its rehearsal, which names a substituted version', async () => {
  await using team = await TeamFolder.installPacked();
  await team.moult('init etcd');
  const { said, to } = await rehearse(team);
  const { version } = to.definition.service;
  // Only a host that reaches the publisher runs the named version.
  expect(said.includes(`etcd ${to.serviceVersion} instead of ${version}`)).toBe(
    to.serviceVersion !== version,
  );
}, 1_800_000);
