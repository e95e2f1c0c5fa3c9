import { expect, test } from 'vitest';
import {
  defaultRehearsal,
  loadRehearsal,
  rehearsalNames,
  rehearsedService,
  withReleasedImages,
} from './rehearsals.js';

test.each([
  ['consul', 'v1', 'v2', 5_000, 'operator'],
  ['consul-os', 'v1', 'v2', 5_000, 'operator'],
  ['consul-v3', 'v2', 'v3', 5_000, 'operator'],
  ['consul-tokens', 'v3', 'v3-next', 5_000, 'application'],
  ['etcd', 'v1', 'v2', 1_000, 'operator'],
  ['etcd-v3', 'v2', 'v3', 1_000, 'operator'],
  ['etcd-login', 'v3', 'v3-next', 1_000, 'application'],
  ['postgres', 'v1', 'v2', 6_000, 'application'],
  ['postgres-major', 'v2', 'v3', 45_000, 'application'],
])(
  '%s upgrades %s to %s, with at most %d ms of downtime for clients that connect as %s',
  async (name, ...expected) => {
    const { from, to, maxOutageMs, admit } = await loadRehearsal(name);
    const role = admit === undefined ? 'operator' : 'application';
    expect([from.image.version, to.image.version, maxOutageMs, role]).toEqual(expected);
  },
  60_000,
);

test.each(rehearsalNames)(
  'each image of %s has the version and the base that its release names',
  async (name) => {
    const service = await loadRehearsal(name);
    for (const { image, baseImage } of [service.from, service.to, service.neverHealthy]) {
      const { definition } = await service.definition(image.version);
      expect(definition).toMatchObject({ ...image, base: { name: baseImage } });
    }
  },
  60_000,
);

test('campaigns replace the default rehearsal with the one that needs no older image', () => {
  expect([defaultRehearsal, 'consul-tokens'].map(withReleasedImages)).toEqual(['consul-os', 'consul-tokens']);
});

test('a service without a workload is refused by naming the capability', async () => {
  const { to } = await loadRehearsal('etcd');
  // A copy of a `Service` is one written by hand, which cannot declare a workload.
  const load = () => Promise.resolve({ ...to, service: { ...to.service } });
  await expect(rehearsedService({ name: 'own', release: to.name, load })).rejects.toMatchObject({
    reasons: ['not-supported'],
    message: expect.stringContaining('"workload"') as string,
  });
});
