import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { CopyObjectCommand } from '@aws-sdk/client-s3';
import { etcd } from '@moult/etcd-probe/service';
import { imageStore, Laboratory } from '@moult/laboratory';
import { clusterValues } from '@moult/operator/internal';
import { workspace } from '@moult/rehearsal';
import { createSmallCluster } from '../own-cluster/small-cluster.js';
import { TeamFolder } from '../own-cluster/team-folder.js';
import { profileWork } from './profile-work.js';
import type { Timing } from './timing-table.js';

/** The usual size: the data in values of 512 KiB, and the earlier runs and backups. */
const usual = { values: 32, runs: 3, backups: 7 };

const commands = ['status', 'plan', 'backup', 'restore', 'journal'];

const records = 'moult/dev/etcd/';

/** Calls the method of `Cluster` that its argument names, and prints the call's duration (ms). */
const program = `import { Cluster } from ${JSON.stringify(join(workspace, 'packages/moult/dist/index.js'))};
await using cluster = await Cluster.open({ environment: 'dev', io: { confirm: () => true } });
const from = performance.now();
await cluster[process.argv[2]]();
console.log(performance.now() - from);
`;

/** Times five commands on one etcd cluster, through the command line and through `Cluster`, at the usual size and at ten times that. */
export async function* timeSizes(rounds: number): AsyncGenerator<Timing> {
  await using team = await TeamFolder.withCheckout();
  await using lab = await Laboratory.open(etcd, 1, [], { imageStore });
  const user = team.withProgram([join(workspace, 'packages/moult/dist/main.js')]);
  await createSmallCluster(user, lab, { name: 'etcd', volumeGiB: 4 });
  await team.write('call.mjs', program);
  // The usual last run is an upgrade, whose journal is longer than that of a creation.
  await team.edit('"volume"', '"instanceType":"t3.medium","volume"');
  await user.moult('apply dev --yes');
  await user.moult('backup dev');
  await user.moult('plan dev');
  for (const [from, to] of [
    [0, 1],
    [1, 10],
  ] as const) {
    for (let part = from; part < to; part += 1) await grow(lab, part);
    const variant = `${String(to)} times`;
    for (let round = 0; round < rounds; round += 1)
      for (const command of commands) {
        const line = `${command} dev${command === 'restore' ? ' --yes' : ''}`;
        const { value: _, ...typed } = await profileWork(() => user.moult(line));
        yield { work: command, variant, ...typed };
        const { value, peakBytes } = await profileWork(() => user.run(process.execPath, 'call.mjs', command));
        if (value.code !== 0) throw new Error(value.said);
        yield { work: `Cluster.${command}`, variant, wallMs: Number(value.said), peakBytes };
      }
  }
}

/** Adds the usual size once. The history consists of copies of a real run's journal and a real backup's manifest. */
async function grow(lab: Laboratory, part: number): Promise<void> {
  await using opened = await lab.openForObservation();
  const members = clusterValues(etcd, opened.reach);
  for (let at = 0; at < usual.values; at += 1) {
    const value = randomBytes(2 ** 18).toString('hex');
    await members.write(new Map([[`moult/ballast/${String(part)}/${String(at)}`, value]]));
  }
  const names = await lab.objectNames();
  const { run } = JSON.parse(await lab.object(`${records}current.json`)) as { run: string };
  const journal = names.filter((name) => name.startsWith(`${records}journal/${run}/`));
  for (let at = 0; at < usual.runs; at += 1)
    for (const name of journal) {
      const Key = name.replace(run, `20200101t0000${String(part)}${String(at)}-0000`);
      const { bucket: Bucket } = lab;
      await lab.clients.s3.send(new CopyObjectCommand({ Bucket, Key, CopySource: `${Bucket}/${name}` }));
    }
  const newest = names.findLast((name) => name.endsWith('/manifest.json')) ?? '';
  const manifest = JSON.parse(await lab.object(newest)) as object;
  for (let at = 0; at < usual.backups; at += 1) {
    const id = `20200101-0000${String(part)}${String(at)}`;
    await lab.keep(`${records}backups/${id}/manifest.json`, JSON.stringify({ ...manifest, id }));
  }
}
