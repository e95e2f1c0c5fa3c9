import { openEngine } from './engine.js';
import { label } from './names.js';

/** An instance as seen from Docker alone, without its cloud's EC2 records. */
export interface MachineOnHost {
  readonly cloudId: string;
  readonly instanceId: string;
  readonly state: 'running' | 'stopped';
}

/** Lists the instances of all clouds on this host by their container labels. Throws if Docker is unreachable. */
export async function listMachinesOnHost(): Promise<MachineOnHost[]> {
  const found = await openEngine().listContainers({ all: true, filters: { label: [label.machine] } });
  return found.map(({ Labels, State }) => ({
    cloudId: Labels[label.cloud] ?? '',
    instanceId: Labels[label.machine] ?? '',
    // A container is paused while its image or snapshot is taken, so it counts as running.
    state: State === 'running' || State === 'paused' ? 'running' : 'stopped',
  }));
}
