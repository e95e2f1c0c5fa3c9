import { createBuildSubnet, imageStore, Laboratory } from '@moult/laboratory';
import { clusterValues } from '@moult/operator/internal';
import { expect, test } from 'vitest';
import { loadService } from '../own-cluster/load-service.js';
import { defineSmallCluster } from '../own-cluster/small-cluster.js';
import { TeamFolder } from '../own-cluster/team-folder.js';
import { buildGoArchive } from '../test-support/go-archive.js';

const [kept, lost] = [new Map([['moult/kept', 'a']]), new Map([['moult/lost', 'b']])];

test.each([
  ['cassandra', '4.1.10', '5.0.9'],
  ['consul', '1.8.7', '1.10.1'],
  ['etcd', '3.5.30', '3.6.17'],
  ['mongodb', '7.0.34', '8.0.23'],
] as const)(
  'a backup of %s %s is restored to %s',
  async (name, before, after) => {
    const definition = await loadService(name);
    const service = definition;
    await using team = await TeamFolder.withCheckout();
    await using lab = await Laboratory.open(service, 3, [], { imageStore });
    await defineSmallCluster(team, lab, { name, version: before });
    await team.moult('apply dev --yes');
    {
      await using opened = await lab.openForObservation('dev');
      await clusterValues(service, opened.reach).write(kept);
      await team.moult('backup dev');
      await clusterValues(service, opened.reach).write(lost);
    }
    await team.moult('destroy dev --delete-data --yes');

    const source =
      name === 'cassandra' || name === 'mongodb'
        ? ''
        : `,"source":${JSON.stringify(await buildGoArchive(name, after))}`;
    await team.edit(`"${before}"`, `"${after}"${source}`);
    await team.moult(`build --subnet ${await createBuildSubnet(lab.clients.ec2)}`);
    process.stdout.write(await team.moult('restore dev --yes'));

    await using opened = await lab.openForObservation('dev');
    const members = clusterValues(service, opened.reach);
    expect(await members.missing(kept)).toEqual([]);
    expect(await members.missing(lost)).toHaveLength(3);
    await members.write(lost);
    const status = await team.moult('status dev');
    expect(status).toContain(after);
    expect(status).toContain('the newest backup');
    expect(status).not.toMatch(/be restored|next:/);
  },
  2_400_000,
);
