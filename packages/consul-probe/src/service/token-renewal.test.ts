import type { SecretStore, RotationContext, Rotation } from '@moult/service';
import { expect, test } from 'vitest';
import { consul } from './consul-for-clients.js';
import { withTokens } from './token-renewal.js';

const renewal = consul.rotations?.['default'];

function stages(from: string | null, direction: 'forward' | 'back'): readonly (string | null)[] {
  const next = renewal?.next(from, direction) ?? null;
  return next === null ? [null] : [next, ...stages(next, direction)];
}

test('tokens are rotated after the gossip key, and rolled back before it', () => {
  expect(stages(null, 'forward')).toEqual(['both-keys', 'new-key', 'new-tokens', null]);
  expect(stages('new-tokens', 'back')).toEqual(['new-key', 'both-keys', null]);
});

/** The secret store of a cluster with this ACL mode. */
const told = (mode: string): SecretStore =>
  ({
    path: '/moult/prod/consul',
    list: () => Promise.resolve(['acl-mode']),
    read: () => Promise.resolve(new Map([['acl-mode', mode]])),
  }) as unknown as SecretStore;

const step = { from: 'new-key', to: 'new-tokens' };
const place = { operators: () => Promise.resolve(undefined) } as unknown as RotationContext;

test('without ACLs a rollback replaces no node, because both certificates are valid', async () => {
  const back = { from: 'new-tokens', to: 'new-key' };
  expect(await renewal?.write(told('off'), back, place)).toBe('unchanged');
});

test.each(['off', 'deny'])(
  'an operator without access to the CA is refused before any certificate is issued (%s)',
  async (mode) => {
    await expect(renewal?.write(told(mode), step, place)).rejects.toMatchObject({
      reasons: ['secrets-access-denied'],
    });
  },
);

test('the gossip key has its own steps, whatever follows them', async () => {
  const written: unknown[] = [];
  const gossip: Rotation = {
    next: () => null,
    write: (_, { from, to }) => {
      written.push([from, to]);
      return Promise.resolve('unchanged');
    },
    says: (stage) => stage,
  };
  const both = withTokens(gossip);
  await both.write(told('off'), { from: 'both-keys', to: 'new-key' }, place);
  await both.write(told('off'), { from: 'new-tokens', to: null }, place);
  expect(written).toEqual([
    ['both-keys', 'new-key'],
    ['new-key', null],
  ]);
});
