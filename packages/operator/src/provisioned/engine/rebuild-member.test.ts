import { done } from '@moult/rolling-upgrade';
import type { Move } from '@moult/rolling-upgrade/internal';
import type { ClusterConnection, RebuildContext } from '@moult/service';
import { expect, test } from 'vitest';
import { description } from '../../testing/test-session.js';
import { memberRebuilder } from './rebuild-member.js';

test('healthy nodes that the same plan replaces can rebuild a member', async () => {
  const steps: string[] = [];
  const step = (name: string) => (context: RebuildContext) =>
    Promise.resolve(void steps.push(`${name} through ${context.connection.nodes.join(' ')}`));
  const moves = [
    { node: 'consul-1', place: 'unhealthy', rebuild: true },
    { node: 'consul-2', place: 'follower' },
    { node: 'consul-3', place: 'leader' },
  ] as Move[];
  const rebuilder = memberRebuilder(
    {
      rebuild: { needs: 'quorum', clear: [], create: [], remove: step('remove'), add: step('add') },
      layout: description,
      connection: { nodes: moves.map(({ node }) => node), now: () => 0 } as unknown as ClusterConnection,
      guests: {
        readFiles: () => Promise.resolve(done()),
        resetData: () => Promise.resolve(steps.push('reset')).then(() => done()),
      },
      instanceOf: (node) => Promise.resolve(node),
    },
    { moves },
  );
  const effect = { kind: 'rebuild-member', node: 'consul-1', instance: 'i-1' } as const;
  expect(await rebuilder(effect, { token: 't', notAfter: 1 })).toEqual(done());
  expect(steps).toEqual(['remove through consul-2 consul-3', 'reset', 'add through consul-2 consul-3']);
});
