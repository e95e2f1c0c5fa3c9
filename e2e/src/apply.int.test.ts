import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { etcd } from '@moult/etcd-probe/service';
import { createBuildSubnet, imageStore, Laboratory, settingsWith } from '@moult/laboratory';
import { clusterValues } from '@moult/operator/internal';
import { workspace } from '@moult/rehearsal';
import { expect, test } from 'vitest';
import { defineSmallCluster } from './own-cluster/small-cluster.js';
import { TeamFolder } from './own-cluster/team-folder.js';

const values = new Map(Array.from({ length: 20 }, (_, at) => [`kept/${String(at)}`, `value ${String(at)}`]));
const apply = `apply dev --yes --settings ${settingsWith()}`;

test('apply creates a defined cluster, is killed in its upgrade, and resumes without losing data', async () => {
  await using folder = await TeamFolder.withCheckout();
  await using lab = await Laboratory.open(etcd, 1, [], { imageStore });
  const team = folder.withProgram([join(workspace, 'packages/moult/dist/main.js')]);
  await defineSmallCluster(team, lab, { name: 'etcd', version: '3.5.16' });
  expect(await team.moult(apply)).toContain('3.5.16');
  {
    await using cluster = await lab.openForObservation();
    await clusterValues(etcd, cluster.reach).write(values);
  }
  const [instances, volumes] = [await lab.instances(), await lab.volumes()];

  await team.edit('3.5.16', '3.5.30');
  await team.moult(`build --subnet ${await createBuildSubnet(lab.clients.ec2)}`);
  await team.killMoult(apply, /take-down +✓/);
  const resumed = await team.moult(apply);

  expect(resumed).toContain('resuming');
  expect(resumed.match(/^etcd-\d .* 3\.5\.30 +(voter|leader)/gm)).toHaveLength(3);
  expect(resumed).toContain('a second plan finds nothing to change');
  expect((await lab.instances()).filter((id) => instances.includes(id))).toEqual([]);
  expect(await lab.volumes()).toEqual(volumes);
  // Each snapshot was saved on a follower's volume.
  expect(await team.moult('journal dev --json')).toMatch(/"from": ?"the volume of etcd-\d"/);
  expect(await lab.census()).toMatchObject({ instance: 3, volume: 3, 'root volume': 3 });
  await using cluster = await lab.openForObservation();
  expect(await clusterValues(etcd, cluster.reach).missing(values)).toEqual([]);

  // The laboratory compares calls with policies only if they have a command's own key.
  const callers = lab.cloud.calls({ action: 'CreateRole' }).map(({ caller }) => caller.principal);
  expect(callers).toEqual(['apply dev (command 1)']);

  // Terraform planned the creation, the upgrade and the final check for drift, and nothing else.
  const log = await readFile(join(team.path, '.moult/dev/etcd/terraform.log'), 'utf8');
  expect(log.match(/"operation":"plan"/g)).toHaveLength(3);
  expect(log).not.toContain('"resource_changes"');
}, 900_000);
