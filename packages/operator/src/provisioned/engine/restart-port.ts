import { dataPath, type Ec2Parts, SshRestarts } from '@moult/aws/internal';
import type { Plan, Restarts } from '@moult/rolling-upgrade/internal';

type Options = Omit<ConstructorParameters<typeof SshRestarts>[1], 'findNode'>;

/** Creates the port that restarts the planned nodes. Every image has a unit with its service's name, and its data volume at one path. */
export function createRestarts(parts: Ec2Parts, options: Options, unit: string, plan: Plan): Restarts {
  return new SshRestarts(parts, {
    ...options,
    findNode: (instance) => {
      const name = plan.moves.find(({ from }) => from === instance)?.node;
      const node = plan.nodes.find((one) => one.name === name);
      return node && { name: node.name, volume: node.volume, unit, data: dataPath, mountedAt: dataPath };
    },
  });
}
