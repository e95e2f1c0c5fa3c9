import type { Scenario } from './scenario.js';

/** The ways in which a node can break between runs. */
export const breakages = [
  'none',
  'terminated',
  'stopped',
  'service-stopped',
  'frozen',
  'volume-deleted',
  'directory-emptied',
  'volume-from-snapshot',
] as const;

/** One of {@link breakages}. */
export type Breakage = (typeof breakages)[number];

/** Breaks a node of an established cluster. */
export function breakNode({ world }: Scenario, node: string, how: Breakage): void {
  const { cloud, time, profile } = world;
  const machine = [...cloud.machines.values()].find((one) => one.node === node && one.state === 'running');
  const disk = cloud.disks.get(world.nodes.find(({ name }) => name === node)?.volume ?? '');
  if (machine === undefined || disk === undefined) throw new Error(`${node} is not running`);
  const terminate = (): void => {
    cloud.end(machine);
    time.pass(2 * profile.stopMs);
  };
  const acts: Readonly<Record<Breakage, () => unknown>> = {
    none: () => undefined,
    terminated: terminate,
    stopped: () => cloud.stop({ kind: 'stop-instance', instance: machine.id }),
    'service-stopped': () => (machine.service = 'stopped'),
    frozen: () => world.lose(node),
    'volume-deleted': () => {
      terminate();
      cloud.deleteDisk(disk.id);
    },
    'directory-emptied': () => (disk.damage = 'empty'),
    'volume-from-snapshot': () => {
      terminate();
      cloud.addDisk({ ...disk, damage: 'stale', marks: { restored: true } });
    },
  };
  acts[how]();
}

/** Creates a blank volume for each of these nodes that has none, as Terraform does. */
export function recreateVolumes({ world }: Scenario, nodes: readonly string[]): void {
  for (const { name, volume: id, zone } of world.nodes) {
    if (!nodes.includes(name) || world.cloud.disks.has(id)) continue;
    world.cloud.addDisk({
      id,
      zone,
      attachment: { kind: 'free' },
      history: 'blank',
      identity: null,
      applied: 0,
    });
  }
}
