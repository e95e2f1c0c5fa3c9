import { expect, test } from 'vitest';
import { rehearsals } from './built-in.js';
import { defaultRehearsal, loadRehearsal, loadRehearsedService, withReleasedImages } from './rehearsals.js';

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

test('a service without releases is rehearsed as two definitions with the requested layout', async () => {
  const layout = { nodes: 5, strategy: 'replace' } as const;
  const service = await loadRehearsal('mongodb', layout);
  expect(service.own).toMatchObject({
    from: { ...layout, service: { version: '7.0.34' } },
    to: { ...layout, service: { version: '8.0.23' } },
  });
  const releases = [service.from, service.to, service.neverHealthy];
  expect(new Set(releases.map(({ image }) => image.version)).size).toBe(3);
  for (const { image } of releases)
    expect((await service.definition(image.version)).definition).toMatchObject(image);
}, 60_000);

test.each(rehearsals.map(({ name }) => name))(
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
  const service = { ...to.service };
  delete service.workload;
  const load = () => Promise.resolve({ ...to, service });
  await expect(loadRehearsedService({ name: 'own', release: to.name, main: '', load })).rejects.toMatchObject(
    {
      reasons: ['not-supported'],
      message: expect.stringContaining('"workload"') as string,
    },
  );
});
