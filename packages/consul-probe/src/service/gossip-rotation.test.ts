import { describeStep } from '@moult/service/internal';
import type { AccessContext, RotationContext } from '@moult/service';
import { expect, test } from 'vitest';
import { cluster, issue } from '../test-support/fake-acl-cluster.js';
import { description } from '../test-support/layout.js';
import { consul } from './consul-for-clients.js';
import { describeEnd } from './gossip-rotation.js';
import { fromVolume } from './recovery.js';

const rotation = consul.rotations?.['default'];
const [alive, left, failed] = [1, 3, 4];
const [begin, use] = [
  { from: null, to: 'both-keys' },
  { from: 'both-keys', to: 'new-key' },
];
const hints = {
  again: 'moult renew --undo',
  other: (command: string, args = '') => `moult ${command} ${args}`,
};

function toContext(place: AccessContext, more: Partial<RotationContext> = {}): RotationContext {
  return {
    ...place,
    operators: () => Promise.resolve(place.operators),
    typed: hints,
    suggest: (command: string, args?: string) => describeStep(hints.other(command, args)),
    ...more,
  };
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

test('a caller who cannot read the grants does not begin a rotation', async () => {
  const { place } = await cluster('require');
  const denied = toContext(place, { operators: () => Promise.resolve(undefined) });
  await expect(rotation?.check?.(place.secrets, begin, denied)).rejects.toMatchObject({
    reasons: ['secrets-access-denied'],
  });
});

test('a CA without name constraints does not keep a known application from its files for the rotation', async () => {
  const { place, own, tokens } = await cluster('require', true);
  tokens.add('t-orders-1');
  own.provider = 'vault';
  for (const name of ['old', 'new']) await place.secrets.replace(`renewal-${name}-gossip-key`, name);
  expect((await issue(place, { name: 'orders' })).files).toHaveProperty(['local.keyring']);
  await expect(issue(place)).rejects.toThrow('custom CA');
});

test("servers keep a survivor's gossip keys, but not those of an older snapshot", () => {
  const input = {
    cluster: description,
    node: 'consul-1',
    restore: 'a',
    ageMs: 0,
    volume: '/data',
    source: '/source',
  };
  expect(fromVolume.loader.script({ ...input, survivor: 'consul-2' })).toContain('.keyring');
  expect(fromVolume.loader.script(input)).not.toContain('.keyring');
});
