import { etcd } from '@moult/etcd-probe/service';
import { expect, onTestFinished, test, vi } from 'vitest';
import { emptyObservation } from '../rollout/members.js';
import { adoptedAccount } from '../testing/adopted-account.js';
import { MemoryObjects } from '../testing/memory-objects.js';
import type { AdoptedCluster } from './cluster/record.js';
import { openAdopted } from './open-adopted.js';

test("a raised memberMs reaches the connection of a run's driver", async () => {
  const driver = vi.spyOn(etcd, 'driver');
  onTestFinished(() => driver.mockRestore());
  const cluster = {
    name: 'kv',
    service: 'etcd',
    login: { user: 'admin' },
    nodes: [],
  } as unknown as AdoptedCluster;
  await using opened = await openAdopted(adoptedAccount(), cluster);
  const acceptsLoss = (): boolean => true;
  const ports = opened.ports('run-a', etcd.rules(emptyObservation, '3.5.30'), 3_000, acceptsLoss);
  expect(driver.mock.lastCall?.[0].acceptsLoss).toBe(acceptsLoss);
  const connection = driver.mock.lastCall?.[0].connection;
  expect(connection?.memberMs).toBe(3_000);
  ports.setMemberMs?.(8_000);
  expect(connection?.memberMs).toBe(8_000);
});

test("a run reads the digest of a node's files from the state bucket", async () => {
  const store = new MemoryObjects();
  store.objects.set('moult/_adopted/kv/carried-files/i-1.json', JSON.stringify({ version: 2 }));
  const node = { name: 'kv-1', instance: 'i-1', address: '127.0.0.1', files: ['/etc/kv'], mount: {} };
  const cluster = { name: 'kv', service: 'etcd', login: { user: 'admin' }, nodes: [node] };
  await using opened = await openAdopted(adoptedAccount(store), cluster as unknown as AdoptedCluster);
  const { guests } = opened.ports('run-a', etcd.rules(emptyObservation, '3.5.30'));
  expect(await guests.mount({ instance: 'i-1', format: 'never' } as never, { notAfter: 0 } as never)).toEqual(
    {
      kind: 'again',
      because: expect.stringMatching(/Update Moult: .*carried-files\/i-1.json/) as string,
    },
  );
});

test("a run's driver gets a key for its snapshots from the state bucket", async () => {
  using driver = vi.spyOn(etcd, 'driver');
  const store = new MemoryObjects();
  const cluster = { name: 'kv', service: 'etcd', login: { user: 'admin' }, nodes: [] };
  await using opened = await openAdopted(adoptedAccount(store), cluster as unknown as AdoptedCluster);
  opened.ports('run-a', etcd.rules(emptyObservation, '3.5.30'));
  const key = await driver.mock.lastCall?.[0].snapshotKey?.();
  expect(key?.location).toEqual({ region: 'eu-central-1', bucket: 'state', prefix: 'moult/_adopted/kv/' });
  expect([...store.objects.keys()]).toEqual(['moult/_adopted/kv/snapshot-key.json']);
});
