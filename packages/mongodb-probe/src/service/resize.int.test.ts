import { expect, test, vi } from 'vitest';
import { ReplicaSet } from '../test-support/replica-set.js';
import { resize } from './resize.js';

test('a new member gets its vote only when it is a secondary', async () => {
  await using set = await ReplicaSet.create('8.0.23');
  const { primary, secondaries } = await set.roles();
  const [name] = secondaries;
  const nodes = set.nodes.filter((node) => node !== name);
  const context = {
    connection: { ...set.connection, nodes },
    node: { name, zone: 'a', serviceAddress: set.address(name) },
  };
  const polling = { timeout: 60_000, interval: 500 };
  await resize.remove(context);
  await set.stop(name, 'SIGKILL');
  await set.eraseData(name);
  await resize.add?.(context);
  await resize.add?.(context);
  await set.start(name, '8.0.23');
  // MongoDB also accepts maintenance mode during the initial sync, when the member's state is still STARTUP2.
  await expect.poll(() => set.run(name, { hello: 1 }), polling).toMatchObject({ secondary: true });
  await set.run(name, { replSetMaintenance: true });
  await expect(resize.promote?.(context)).rejects.toThrow('RECOVERING');
  expect(await set.answer(primary)).toMatchObject({ healthy: true, voters: nodes });

  await set.run(name, { replSetMaintenance: false });
  await vi.waitFor(async () => resize.promote?.(context), polling);
  await resize.promote?.(context);
  expect(await set.answer(primary)).toMatchObject({ voters: set.nodes });

  // A repeated call does not check a voter again.
  await set.run(name, { replSetMaintenance: true });
  await expect(resize.promote?.(context)).resolves.toBeUndefined();
}, 240_000);
