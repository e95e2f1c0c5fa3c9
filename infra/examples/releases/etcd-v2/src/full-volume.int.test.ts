import { ModifyVolumeCommand } from '@aws-sdk/client-ec2';
import { etcd } from '@moult/etcd-probe/service';
import { Laboratory, scripts } from '@moult/laboratory';
import { clusterValues } from '@moult/operator/internal';
import { expect, test } from 'vitest';

const { v2 } = scripts.etcd;
const data = '/var/lib/moult/data';
const nodes = ['etcd-1', 'etcd-2', 'etcd-3'];
const values: ReadonlyMap<string, string> = new Map([['kept/1', 'value']]);

/** Fills the volume to its last block. */
const fill = `fallocate -l $(($(df --output=avail --block-size=1 ${data} | tail -n 1) - 1048576)) ${data}/filler
cat /dev/zero >${data}/rest || :`;

/**
 * A script that fills the disk and makes etcd fail to start. etcd notices a full disk only when it allocates space, so the script adds an
 * allocation to every start.
 */
const crash = `systemctl stop etcd
mkdir -p /run/systemd/system/etcd.service.d
printf '[Service]\\nExecStartPre=+/usr/bin/fallocate -l 64M ${data}/segment\\n' >/run/systemd/system/etcd.service.d/allocate.conf
systemctl daemon-reload
${fill}
systemctl start etcd || :`;

test('full volumes are enlarged with their file systems, and the members that crashed return', async () => {
  await using lab = await Laboratory.open(etcd, 1);
  const run = async (code: number, gib: number, command: string): Promise<void> => {
    const end = await lab.type([v2, command, '--data-volume-gib', String(gib)]);
    expect(end.code, end.said).toBe(code);
  };
  const sizes = (): Promise<readonly string[]> =>
    Promise.all(nodes.map((node) => lab.root(node, `df --output=size --block-size=1G ${data} | tail -n 1`)));
  await run(0, 1, 'create');
  {
    await using cluster = await lab.openForObservation();
    await clusterValues(etcd, cluster.reach).write(values);
  }
  const instances = await lab.instances();
  await lab.root('etcd-1', fill);
  for (const node of ['etcd-2', 'etcd-3']) await lab.root(node, crash);
  await expect
    .poll(() => lab.root('etcd-3', 'systemctl show -p NRestarts --value etcd'), { timeout: 30_000 })
    .not.toBe('0');

  await run(2, 2, 'plan');
  await run(0, 2, 'upgrade');
  expect(await sizes()).toEqual(['2', '2', '2']);

  // Enlarge the EBS volume but not its file system. A command that is killed right after Terraform leaves the same state.
  const VolumeId = (await lab.volumes())['etcd-1'];
  await lab.clients.ec2.send(new ModifyVolumeCommand({ VolumeId, Size: 3 }));
  const device = `blockdev --getsize64 "$(findmnt -no SOURCE ${data})"`;
  await expect.poll(() => lab.root('etcd-1', device), { timeout: 30_000 }).toBe(String(3 * 2 ** 30));
  await run(0, 2, 'create');
  expect(await sizes()).toEqual(['3', '2', '2']);

  await run(0, 2, 'plan');
  expect(await lab.instances()).toEqual(instances);

  const destroyed = await lab.type([v2, 'destroy', '--yes']);
  expect(destroyed.code, destroyed.said).toBe(0);
  await run(0, 3, 'create');
  expect(await sizes()).toEqual(['3', '3', '3']);
  await using cluster = await lab.openForObservation();
  expect(await clusterValues(etcd, cluster.reach).missing(values)).toEqual([]);
}, 900_000);
