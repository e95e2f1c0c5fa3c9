import { bootFolder } from './boot-folder.js';
import { ignoreAbsence } from './engine.js';
import { endFirstBoot } from './first-boot.js';
import type { HostContext } from './host-context.js';
import { createMachine } from './create-machine.js';
import { containerName } from './names.js';
import type { MachineSpec } from './port.js';
import type { Power } from './power.js';

/** The guest's shutdown grace period before its root file system is replaced, in seconds. */
const shutdownSeconds = 60;

/** Stops a container and gives it an image's root file system without booting it. The old files are saved as `keepAs`. */
export async function changeRoot(
  host: HostContext,
  power: Power,
  { spec, keepAs }: { readonly spec: MachineSpec; readonly keepAs: string | undefined },
): Promise<void> {
  const id = spec.instanceId;
  const name = containerName(host.cloudId, id);
  const aside = `${name}-replaced`;
  await power.off(id, shutdownSeconds);
  if (keepAs !== undefined) await host.images.freeze(keepAs, id);
  await host.engine.getContainer(name).rename({ name: aside });
  try {
    await createMachine(host, spec);
  } catch (error) {
    await host.engine.getContainer(aside).rename({ name });
    throw error;
  }
  await host.engine.getContainer(aside).remove({ force: true, v: true });
}

/**
 * Reboots a container with another image's root file system, keeping its addresses, volumes and MAC address. If the new root does not boot,
 * the old one is restored and the error is rethrown.
 */
export async function replaceRoot(host: HostContext, power: Power, spec: MachineSpec): Promise<void> {
  const id = spec.instanceId;
  const name = containerName(host.cloudId, id);
  const aside = `${name}-replaced`;
  await power.off(id, shutdownSeconds);
  await host.engine.getContainer(name).rename({ name: aside });
  try {
    await createMachine(host, spec);
    await power.on(id);
  } catch (error) {
    await power.off(id, 0).catch(() => undefined);
    await ignoreAbsence(host.engine.getContainer(name).remove({ force: true, v: true }) as Promise<unknown>);
    await host.engine.getContainer(aside).rename({ name });
    // Discard the first-boot files staged for the new root, so that the old one keeps its machine id.
    await endFirstBoot(bootFolder(host.stateDir, id));
    await power.on(id);
    throw error;
  }
  await host.engine.getContainer(aside).remove({ force: true, v: true });
}
