import { tmpdir } from 'node:os';
import { expect, test } from 'vitest';
import { generateEtcdSecrets } from '../secrets/new-etcd-secrets.js';
import { etcdService } from './etcd-service.js';

test('an observation warns of expiring certificates, even if no member responds', async () => {
  const now = new Date('2027-02-17T00:00:00Z').getTime();
  const validity = {
    notBefore: new Date('2026-01-01T00:00:00Z'),
    notAfter: new Date('2027-03-01T00:00:00Z'),
  };
  const secrets = await generateEtcdSecrets({ nodes: [], validity });
  const forward = (): Promise<never> => Promise.reject(new Error('no way there'));
  const reach = { nodes: ['etcd-1'], forward, secrets: () => Promise.resolve(secrets), now: () => now };
  const observe = (from: typeof reach) =>
    etcdService.driver(etcdService.rules(), from, tmpdir()).look(['etcd-1']);
  expect((await observe(reach)).cautions).toEqual([
    expect.stringContaining('expire on 2027-03-01') as unknown,
  ]);
  // Unreadable secrets add no warning, because the members' reports already show the error.
  const locked = { ...reach, secrets: () => Promise.reject(new Error('AccessDenied')) };
  expect(await observe(locked)).not.toHaveProperty('cautions');
});
