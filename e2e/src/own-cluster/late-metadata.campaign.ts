import { etcd } from '@moult/etcd-probe/service';
import { imageStore, Laboratory } from '@moult/laboratory';
import { clusterValues } from '@moult/operator/internal';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { defineSmallCluster } from './small-cluster.js';
import { loseNode } from './lose-node.js';
import { TeamFolder } from './team-folder.js';

// The tests in this file share a cluster, and run in order.
const lagMs = 60_000;
const kept = new Map([['orders/1', 'paid']]);
const later = new Map([['orders/2', 'paid']]);

let team: TeamFolder;
let lab: Laboratory;

beforeAll(async () => {
  team = await TeamFolder.withCheckout();
  lab = await Laboratory.open(etcd, 3, [], { imageStore });
  await defineSmallCluster(team, lab, 'etcd');
  lab.cloud.faults.add({ kind: 'tag-lag', in: 'metadata', seconds: lagMs / 1000 });
});
afterAll(async () => {
  await team[Symbol.asyncDispose]();
  await lab[Symbol.asyncDispose]();
});

/** Runs a command that must succeed at its first attempt, although its changes reach the metadata late. */
async function runWithLag(line: string): Promise<void> {
  const before = lab.cloud.faults.events().length;
  process.stdout.write(`${await team.moult(line)}\n`);
  expect(lab.cloud.faults.events().length).toBeGreaterThan(before);
  expect.soft(lab.audit.listDenials()).toEqual([]);
  expect(await team.moult('status dev')).not.toContain('next:');
}

async function write(values: ReadonlyMap<string, string>): Promise<void> {
  await using opened = await lab.openForObservation();
  await clusterValues(etcd, opened.reach).write(values);
}

async function findMissing(values: ReadonlyMap<string, string>): Promise<readonly unknown[]> {
  await using opened = await lab.openForObservation();
  return await clusterValues(etcd, opened.reach).missing(values);
}

test('etcd is created with late metadata', async () => {
  await runWithLag('apply dev --yes');
  await write(kept);
  expect(await findMissing(kept)).toEqual([]);
});

test('a member is rebuilt on a new volume with late metadata', async () => {
  await loseNode(lab, 'etcd-2');
  await runWithLag('replace dev etcd-2 --yes');
  expect(await findMissing(kept)).toEqual([]);
});

test('a backup is restored with late metadata, also to a new instance and volume', async () => {
  await team.moult('backup dev');
  await write(later);
  await loseNode(lab, 'etcd-3');
  await runWithLag('restore dev --yes');
  expect(await findMissing(kept)).toEqual([]);
  expect(await findMissing(later)).toHaveLength(3);
  await team.moult('destroy dev --yes --delete-data');
});
