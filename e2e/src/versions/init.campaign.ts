import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { listClusterInstances } from '@moult/aws/internal';
import { etcd } from '@moult/etcd-probe/service';
import { createBuildSubnet, Laboratory } from '@moult/laboratory';
import { clusterValues } from '@moult/operator/internal';
import { expect, test } from 'vitest';
import { terraformVariables } from '../own-cluster/small-cluster.js';
import { TeamFolder } from '../own-cluster/team-folder.js';
import { buildGoArchive } from '../test-support/go-archive.js';

const values = new Map([['orders/1', 'paid']]);

const withSource = async (version: string): Promise<string> =>
  `version: '${version}', source: ${JSON.stringify(await buildGoArchive('etcd', version))}`;

/** Queries each running server for its version. */
async function readVersions(lab: Laboratory): Promise<readonly (string | undefined)[]> {
  const instances = await listClusterInstances(lab.clients.ec2Reads, {
    environment: 'prod',
    cluster: 'etcd',
  });
  const query = 'curl -s 127.0.0.1:2381/metrics | grep ^etcd_server_version';
  return Promise.all(instances.map(async ({ id }) => /"(.+)"/.exec(await lab.rootOn(id, query))?.[1]));
}

test('the file of init etcd, with only service.source added, is built, applied, rehearsed and upgraded', async () => {
  await using team = await TeamFolder.installPacked();
  await team.moult('init etcd');
  const [, version = ''] =
    /version: '(.+?)'/.exec(await readFile(join(team.path, 'moult.config.ts'), 'utf8')) ?? [];
  const [first, second] = [await withSource(version), await withSource('3.7.4')];
  await team.edit(`version: '${version}'`, first);
  await using lab = await Laboratory.open(etcd, 3, [], {
    imageStore: join(team.path, '.moult/images'),
  });
  team.variables = { ...lab.env('prod'), ...terraformVariables(), MOULT_HOME: '' };
  const build = `build --subnet ${await createBuildSubnet(lab.clients.ec2)}`;
  await team.moult(build);
  expect(await team.moult('apply prod --yes')).not.toMatch(
    /burstable|in production|release series|guest scripts/,
  );
  expect(await readVersions(lab)).toEqual([version, version, version]);
  {
    await using opened = await lab.openForObservation('prod', 'etcd');
    await clusterValues(etcd, opened.reach).write(values);
  }

  await team.edit(first, second);
  await team.moult(build);
  expect(await team.moult('apply prod --yes', 4)).toContain('reason: not-rehearsed');
  process.stdout.write(await team.moult('rehearse prod'));
  await team.moult('apply prod --yes');
  expect(await readVersions(lab)).toEqual(['3.7.4', '3.7.4', '3.7.4']);
  await using opened = await lab.openForObservation('prod', 'etcd');
  expect(await clusterValues(etcd, opened.reach).missing(values)).toEqual([]);
}, 3_600_000);
