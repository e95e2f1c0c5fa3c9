import type { World } from '@moult/rolling-upgrade/simulator';

type Machine = NonNullable<ReturnType<World['cloud']['machines']['get']>>;

/** The instance that has a node's volume, or else its newest one. */
function findMachine({ cloud }: World, node: string): Machine | undefined {
  const living = [...cloud.machines.values()].filter((one) => one.node === node && one.state === 'running');
  return living.find(({ mounted }) => mounted !== null) ?? living.at(-1);
}

function onMachine(act: (machine: Machine, world: World) => unknown): (world: World, node: string) => void {
  return (world, node) => {
    const machine = findMachine(world, node);
    if (machine !== undefined) act(machine, world);
  };
}

const terminate = onMachine((machine, { cloud }) => cloud.end(machine));

/** The faults of the net. Each takes effect while time passes, as it would during a command. */
export const netFaults: Readonly<Record<string, (world: World, node: string) => void>> = {
  terminated: terminate,
  stopped: onMachine(({ id }, { cloud }) => cloud.stop({ kind: 'stop-instance', instance: id })),
  'crash-looping': onMachine((machine) => (machine.isCrashing = true)),
  unreachable: onMachine((machine) => (machine.lost = true)),
  'unable to catch up': ({ cloud, nodes }, node) => {
    const disk = cloud.disks.get(nodes.find(({ name }) => name === node)?.volume ?? '');
    if (disk?.history === 'initialised') disk.damage = 'outdated';
  },
  'lost with the majority': (world, node) => {
    const { voters } = world.service;
    const first = Math.max(0, voters.indexOf(node));
    const majority = [...voters, ...voters].slice(first, first + Math.floor(voters.length / 2) + 1);
    for (const name of majority) terminate(world, name);
  },
};
