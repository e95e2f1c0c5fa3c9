import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { RebootInstancesCommand } from '@aws-sdk/client-ec2';
import { DeleteObjectCommand } from '@aws-sdk/client-s3';
import { etcd } from '@moult/etcd-probe/service';
import { imageStore, Laboratory } from '@moult/laboratory';
import { expect, test } from 'vitest';
import { commandsOf, createSmallCluster } from './small-cluster.js';
import { TeamFolder } from './team-folder.js';

/** A rebooted node is back within seconds. The rest of the time is for a busy host. */
const untilBack = { timeout: 120_000, interval: 1_000 };

/** Returns a function that runs `etcdctl` against one member, with only the files that `access issue` has written into a folder. */
async function openClient(lab: Laboratory, folder: string) {
  const files = { cacert: 'ca.pem', cert: 'cert.pem', key: 'key.pem' };
  const script = ['cd "$(mktemp -d)"'];
  for (const [option, file] of Object.entries(files)) {
    script.push(`cat >${file} <<'END'\n${await readFile(join(folder, file), 'utf8')}\nEND`);
    script.push(`export ETCDCTL_${option.toUpperCase()}=${file}`);
  }
  script.push('export ETCDCTL_ENDPOINTS="https://$(cat /run/moult/service-address):2379"');
  return (node: string, args: string) => lab.root(node, [...script, `etcdctl ${args}`].join('\n'));
}

/** Deletes everything that Moult has stored in the state bucket. The laboratory keeps its own host keys there. */
async function emptyStateBucket(lab: Laboratory): Promise<void> {
  const keys = (await lab.objectNames()).filter((key) => !key.startsWith('laboratory/'));
  expect(keys).toContain('terraform/dev/etcd');
  for (const Key of keys) await lab.clients.s3.send(new DeleteObjectCommand({ Bucket: lab.bucket, Key }));
}

async function reboot(lab: Laboratory, node: string): Promise<void> {
  const readBootTime = () => lab.root(node, 'ps -o lstart= 1');
  const before = await readBootTime();
  await lab.clients.ec2.send(new RebootInstancesCommand({ InstanceIds: [await lab.instanceOf(node)] }));
  await expect.poll(readBootTime, untilBack).not.toBe(before);
}

test('a cluster that has left Moult survives reboots without the project and the bucket, but not without its secrets', async () => {
  const documented = await commandsOf('everyday-tasks.md');
  await using team = await TeamFolder.withCheckout();
  await using lab = await Laboratory.open(etcd, 3, [], { imageStore });
  await createSmallCluster(team, lab, 'etcd');

  expect(await team.moult(documented('status prod'))).not.toMatch(/^next:/m);
  expect(await team.moult(documented('outputs prod --json'))).toContain('BEGIN CERTIFICATE');
  await team.moult(documented('access prod issue orders --days 365'));
  const etcdctl = await openClient(lab, join(team.path, 'dev-etcd-orders'));
  await etcdctl('etcd-1', 'put orders/before paid');
  for (const name of ['moult.config.ts', 'moult.lock.json', '.moult'])
    await rm(join(team.path, name), { recursive: true });
  await emptyStateBucket(lab);

  const nodes = Object.keys(await lab.instancesByNode());
  expect(nodes).toHaveLength(3);
  for (const node of nodes) {
    await reboot(lab, node);
    await expect.poll(() => etcdctl(node, `put orders/${node} paid`), untilBack).toBe('OK');
  }
  const written = ['before', ...nodes].map((name) => `orders/${name}`);
  for (const node of nodes)
    expect((await etcdctl(node, 'get --prefix --keys-only orders/')).split(/\s+/)).toEqual(written);

  await lab.secrets().delete(['peer-etcd-3']);
  await reboot(lab, 'etcd-3');
  const readLog = () => lab.root('etcd-3', 'journalctl --unit etcd --lines 30');
  await expect.poll(readLog, untilBack).toContain('/moult/dev/etcd/peer-etcd-3 is configured and absent');
}, 1_200_000);
