import { once } from 'node:events';
import { connect } from 'node:net';
import type { ClusterConnection } from '@moult/service';
import { expect, test } from 'vitest';
import { Cluster } from '../test-support/cluster.js';
import { workload } from './index.js';

test('the heavy load stays within the connection limit of every server, and overwrites its keys', async () => {
  await using cluster = await Cluster.start();
  const connection: ClusterConnection = {
    nodes: cluster.members.map(({ spec }) => spec.node),
    forward: (node, port) =>
      Promise.resolve(async () => {
        const socket = connect({ host: cluster.member(node).spec.address, port });
        await once(socket, 'connect');
        return socket;
      }),
    secrets: () => Promise.resolve(new Map()),
    now: Date.now,
  };
  const { heavyLoad } = workload;
  let next = 0;
  const loops = ((await heavyLoad?.open(connection)) ?? []).flatMap((write) =>
    Array.from({ length: heavyLoad?.concurrency ?? 0 }, async () => {
      while (next < 6_000) await write(next++, AbortSignal.timeout(30_000));
    }),
  );
  await Promise.all(loops);

  const { client } = await cluster.leader();
  expect((await client.readPrefix('rehearsal-load/', 'consistent')).entries).toHaveLength(1_000);
}, 300_000);
