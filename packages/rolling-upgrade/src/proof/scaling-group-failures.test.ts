import { expect, test } from 'vitest';
import type { StepName } from '../model/step-name.js';
import type { World } from '../simulator/world.js';
import { Grouped, once } from '../test-support/grouped.js';

const aborted = { kind: 'finished', outcome: 'aborted', left: [] };

/** A run that was interrupted at the start of a step, some time ago. Dead peers stay, so that only the run can remove them. */
async function interruptAt(step: StepName): Promise<Grouped> {
  const cluster = new Grouped();
  cluster.world.service.guard = { cleanup: 'false' };
  cluster.world.successors.reusesAddresses = false;
  const plan = await cluster.planUpgrade();
  const hands = cluster.hands();
  await cluster.runOnce(
    plan,
    hands,
    once('step-started', step, () => (hands.wish = 'now')),
  );
  cluster.world.time.pass(20_000);
  return cluster;
}

function describeEnd({ group, service }: World) {
  const instances = [...group.instances.values()].map(({ id, lifecycle }) => `${id} ${lifecycle}`);
  return { sizes: [group.min, group.desired], instances, voters: service.voters.toSorted() };
}

const inService = (...numbers: number[]) => numbers.map((number) => `i-00${String(number)} InService`);

const losses = {
  hangs: (world: World) => world.lose('kv-1'),
  'is stopped': ({ cloud }: World) => cloud.stop({ kind: 'stop-instance', instance: 'i-001' }),
  'is terminated': ({ group }: World) => group.terminate('i-001'),
};

test.each(Object.entries(losses))(
  'an abort keeps the successor, and removes the old member, if the old instance %s',
  async (_, lose) => {
    const cluster = await interruptAt('prove');
    lose(cluster.world);
    cluster.world.time.pass(5_000);
    expect(await cluster.abort()).toEqual(aborted);
    expect(describeEnd(cluster.world)).toEqual({
      sizes: [3, 3],
      instances: inService(2, 3, 4),
      voters: ['kv-2', 'kv-3', 'kv-4'],
    });
  },
);

test('an abort keeps an instance that the group has launched for another member', async () => {
  const cluster = await interruptAt('prove');
  const { group, service, time } = cluster.world;
  service.voters = service.voters.filter((name) => name !== 'kv-2');
  group.terminate('i-002');
  group.apply();
  time.pass(30_000);
  expect(await cluster.abort()).toEqual(aborted);
  expect(describeEnd(cluster.world)).toEqual({
    sizes: [3, 3],
    instances: inService(1, 3, 5),
    voters: ['kv-1', 'kv-3', 'kv-5'],
  });
});

test('an abort returns the old instance, and restores the sizes, in a group that lacks another instance', async () => {
  const cluster = await interruptAt('prove');
  cluster.world.group.terminate('i-002');
  cluster.world.time.pass(5_000);
  expect(await cluster.abort()).toEqual(aborted);
  const { sizes, instances } = describeEnd(cluster.world);
  expect([sizes, instances.slice(0, 2)]).toEqual([[3, 3], inService(1, 3)]);
});

test('an abort also removes the peer of a successor that the group has replaced', async () => {
  const cluster = await interruptAt('prove');
  const { group, time } = cluster.world;
  group.terminate('i-004');
  group.apply();
  time.pass(30_000);
  expect(await cluster.abort()).toEqual(aborted);
  expect(describeEnd(cluster.world)).toEqual({
    sizes: [3, 3],
    instances: inService(1, 2, 3),
    voters: ['kv-1', 'kv-2', 'kv-3'],
  });
});

test('an abort terminates a removed member although another one has failed since, but not without a quorum', async () => {
  const cluster = await interruptAt('retire-old');
  const { world } = cluster;
  for (const node of ['kv-2', 'kv-4']) world.lose(node);
  expect((await cluster.abort()).kind).toBe('halted');
  expect(world.group.instances.has('i-001')).toBe(true);
  world.mend('kv-4');
  expect(await cluster.abort()).toEqual(aborted);
  expect(describeEnd(world).instances).toEqual(inService(2, 3, 4));
});
