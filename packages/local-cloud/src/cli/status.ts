import { listMachinesOnHost } from '../machines/machines-on-host.js';
import { isAlive, defaultRegistryDir, listRegisteredClouds } from '../machines/registry.js';
import { columns } from './machine-table.js';
import type { Terminal } from './program.js';

/** The options of the `status` command. */
export interface StatusOptions {
  readonly json: boolean;
}

/** Lists the clouds on this host with their owning process, its state and their instances. */
export async function printStatus(options: StatusOptions, terminal: Terminal): Promise<void> {
  const owners = await listRegisteredClouds(defaultRegistryDir);
  const machines = owners.length === 0 ? [] : await listMachinesOnHost();
  const clouds = await Promise.all(
    owners.map(async (owner) => ({
      cloudId: owner.cloudId,
      pid: owner.pid,
      state: (await isAlive(owner)) ? 'running' : 'dead',
      machines: machines
        .filter(({ cloudId }) => cloudId === owner.cloudId)
        .map(({ instanceId, state }) => ({ instanceId, state })),
    })),
  );
  if (options.json) {
    terminal.stdout(`${JSON.stringify(clouds)}\n`);
    return;
  }
  if (clouds.length === 0) {
    terminal.stderr('No clouds on this machine.\n');
    return;
  }
  const rows = clouds.flatMap((cloud) => {
    const own = [cloud.cloudId, cloud.state, String(cloud.pid)];
    if (cloud.machines.length === 0) return [[...own, '-']];
    return cloud.machines.map(({ instanceId, state }) => [...own, `${instanceId} ${state}`]);
  });
  terminal.stdout(columns([['CLOUD', 'STATE', 'PROCESS', 'MACHINE'], ...rows]));
}
