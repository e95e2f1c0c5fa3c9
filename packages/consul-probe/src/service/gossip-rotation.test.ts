import type { AccessContext, RotationContext } from '@moult/service';
import { expect, test } from 'vitest';
import { cluster, issue } from '../test-support/fake-acl-cluster.js';
import { consul } from './consul-for-clients.js';
import { describeEnd } from './gossip-rotation.js';

const rotation = consul.rotations?.['default'];
const [alive, left, failed] = [1, 3, 4];
const [begin, use] = [
  { from: null, to: 'both-keys' },
  { from: 'both-keys', to: 'new-key' },
];
const typed = {
  again: 'moult renew --undo',
  other: (command: string, args = '') => `moult ${command} ${args}`,
};

function toContext(place: AccessContext, more: Partial<RotationContext> = {}): RotationContext {
  return { ...place, operators: () => Promise.resolve(place.operators), typed, ...more };
}

test('the new key is not used until applications are ready, and the pause names the agents that are shut down', async () => {
  const { place, own } = await cluster('require');
  own.members = [
    ['orders-1', alive],
    ['orders-2', left],
  ];
  await rotation?.check?.(place.secrets, begin, toContext(place));
  await expect(rotation?.check?.(place.secrets, use, toContext(place))).rejects.toMatchObject({
    reasons: ['applications-not-ready'],
    message: expect.stringMatching(/moult access issue orders[^]*rotation continues: orders-2\./) as string,
    next: 'moult renew-certificates --applications-ready',
  });
  await rotation?.check?.(place.secrets, use, toContext(place, { applications: 'ready' }));
});

test('a cluster that has issued no access does not pause', async () => {
  const { place } = await cluster('require');
  await place.operators.delete(['application-orders']);
  await expect(rotation?.check?.(place.secrets, use, toContext(place))).resolves.toBeUndefined();
});

test.each(['check', 'write'] as const)(
  'a failed agent stops the %s of a stage, and its removal is not the next command',
  async (part) => {
    const { place, own } = await cluster('require');
    own.members = [
      ['orders-1', failed],
      ["it's-2", failed],
    ];
    await expect(rotation?.[part]?.(place.secrets, begin, toContext(place))).rejects.toMatchObject({
      reasons: ['agent-unreachable'],
      message: expect.stringContaining(
        String.raw`moult renew --undo --remove-agents 'orders-1,it'\''s-2'`,
      ) as string,
      next: undefined,
    });
    expect(own.changes).toEqual([]);
  },
);

test('only dead agents are removed', async () => {
  const { place, own } = await cluster('require');
  own.members = [
    ['orders-1', alive],
    ['orders-2', failed],
    ['consul-3', failed],
  ];
  for (const name of ['orders-1', 'consul-3'])
    await expect(rotation?.removeAgents?.(['orders-2', name], toContext(place))).rejects.toThrow(name);
  expect(own.changes).toEqual([]);
  await rotation?.removeAgents?.(['orders-2', 'unknown'], toContext(place));
  expect(own.changes).toEqual(['PUT /v1/agent/force-leave/orders-2?prune']);
});

test('files that are issued during a rotation have both keys, and revoke no token', async () => {
  const { place, tokens } = await cluster('require', true);
  tokens.add('t-orders-1');
  await place.secrets.replace('renewal-old-gossip-key', 'old');
  await place.secrets.replace('renewal-new-gossip-key', 'new');
  const { files } = await issue(place, { name: 'orders' });
  expect(files).toMatchObject({ token: 'running', 'local.keyring': '["new","old"]\n' });
  expect(JSON.parse(files['agent.json'] ?? '')).toMatchObject({ encrypt: 'new' });
  expect([...tokens]).toEqual(['t-orders', 't-shop', 't-orders-1']);
});

test('a rollback says that the files of the rotation no longer work', () => {
  expect(describeEnd(true, '/moult/prod/consul')[0]).toContain('earlier files');
});
