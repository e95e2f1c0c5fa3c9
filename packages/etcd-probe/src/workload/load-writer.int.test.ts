import { connect } from 'node:net';
import type { ClusterConnection } from '@moult/service';
import { expect, test } from 'vitest';
import { ensureClusterSecrets } from '../access/ensure-cluster-secrets.js';
import { etcdAccess } from '../access/etcd-access.js';
import { connectToEtcd } from '../access/reach.js';
import { Cluster } from '../test-support/cluster.js';
import { MemorySecrets } from '../test-support/memory-secrets.js';
import { workload } from './index.js';

const dayMs = 86_400_000;
const validity = { notBefore: new Date(Date.now() - dayMs), notAfter: new Date(Date.now() + 400 * dayMs) };

test('the heavy load logs in, overwrites its keys, and compacts their history', async () => {
  const [secrets, operators] = [new MemorySecrets(), new MemorySecrets()];
  await using cluster = await Cluster.start({
    version: '3.5.16',
    tls: 'yes',
    secrets: async (nodes) => {
      await ensureClusterSecrets({ nodes: secrets, operators }, { nodes, login: 'wanted', validity });
      return secrets.kept;
    },
  });
  const reach: ClusterConnection = {
    nodes: cluster.members.map(({ spec }) => spec.node),
    forward: (node, port) =>
      Promise.resolve(() => Promise.resolve(connect({ host: cluster.member(node).spec.address, port }))),
    secrets: () => Promise.resolve(secrets.kept),
    operatorOnly: () => Promise.resolve(operators.kept),
    now: Date.now,
  };
  await etcdAccess.demandLogin({ reach, operators }, 'if-wanted');
  const writers = (await workload.heavyLoad?.open(reach)) ?? [];
  let next = 0;
  const loops = writers.flatMap((write) =>
    Array.from({ length: 64 }, async () => {
      while (next <= 70_000) await write(next++, AbortSignal.timeout(30_000));
    }),
  );
  await Promise.all(loops);

  const member = await connectToEtcd(reach, reach.nodes[0] ?? '');
  expect((await member.readPrefix('rehearsal-load/', 'linearizable')).entries).toHaveLength(1_000);
  expect((await member.hashKv(5_000)).kind).toBe('compacted');
  expect((await member.hashKv(15_000)).kind).not.toBe('compacted');
}, 300_000);
