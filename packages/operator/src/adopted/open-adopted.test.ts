import { etcd } from '@moult/etcd-probe/service';
import { expect, onTestFinished, test, vi } from 'vitest';
import { noMembersSeen } from '../rollout/members.js';
import { adoptedAccount } from '../testing/adopted-account.js';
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
  const ports = opened.ports('run-a', etcd.rules(noMembersSeen, '3.5.30'), 3_000);
  const connection = driver.mock.lastCall?.[0].connection;
  expect(connection?.memberMs).toBe(3_000);
  ports.setMemberMs?.(8_000);
  expect(connection?.memberMs).toBe(8_000);
});
