import { mkdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type Docker from 'dockerode';
import { bootFolder } from './boot-folder.js';
import { bootDirectory, noInitFile, resolverFile } from './boot-script.js';
import { deviceList, deviceScript, deviceScriptFile } from './device-script.js';
import { stageFirstBootFiles } from './first-boot.js';
import { environmentFile, environmentLines } from './environment.js';
import { deviceUnit, deviceUnitFile, fstabGenerator, fstabGeneratorFile } from './fstab.js';
import { assignPublicAddress } from './public-assignment.js';
import { containerFor } from './container-spec.js';
import { hasStatus, ignoreAbsence } from './engine.js';
import type { HostContext } from './host-context.js';
import { containerName, label } from './names.js';
import type { MachineSpec } from './port.js';

/** Creates an instance's container without starting it. An existing container is left unchanged. */
export async function createMachine(host: HostContext, spec: MachineSpec): Promise<void> {
  const id = spec.instanceId;
  const network = host.networks.get(spec.vpcId);
  const bootDir = bootFolder(host.stateDir, id);
  await mkdir(bootDir, { recursive: true });
  await writeFile(join(bootDir, deviceList), '', { flag: 'a' });
  await writeFile(join(bootDir, deviceScriptFile), deviceScript(bootDirectory));
  await writeFile(join(bootDir, deviceUnitFile), deviceUnit(bootDirectory));
  await writeFile(join(bootDir, fstabGeneratorFile), fstabGenerator, { mode: 0o755 });
  await writeFile(join(bootDir, resolverFile), host.resolverLines);
  await writeFile(join(bootDir, 'ca.pem'), (await host.certify(network.gateway)).cert);
  await writeFile(
    join(bootDir, environmentFile),
    environmentLines(host.environmentOf(spec.vpcId), `${bootDirectory}/ca.pem`),
  );
  const minors = await host.minors.reserve(id);
  const options = containerFor(spec, {
    cloudId: host.cloudId,
    engine: host.engineFacts,
    bootDir,
    minors,
    image: host.images.tagOf(spec.imageId),
  });
  try {
    await host.engine.createContainer(options);
    await stageFirstBootFiles(bootDir, spec);
    if (spec.failsToBoot === true) await writeFile(join(bootDir, noInitFile), '');
    else await rm(join(bootDir, noInitFile), { force: true });
  } catch (error) {
    if (!hasStatus(error, 409)) throw error;
  }
  await network.assign(id, [spec.privateIp, ...network.addressesOf(id).slice(1)]);
  await assignPublicAddress(host, id, { network, publicIp: spec.publicIp });
}

/** Removes a machine with its root file system, addresses and reserved devices. */
export async function removeMachine(host: HostContext, id: string): Promise<void> {
  const container: Docker.Container = host.engine.getContainer(containerName(host.cloudId, id));
  const facts = await ignoreAbsence(container.inspect());
  await host.frozen.thawInstance(id);
  await ignoreAbsence(container.remove({ force: true, v: true }) as Promise<unknown>);
  await host.sshRelays.stopped(id);
  const vpcId = facts?.Config.Labels[label.vpc];
  if (vpcId !== undefined) {
    const network = host.networks.get(vpcId);
    await assignPublicAddress(host, id, { network, publicIp: undefined });
    await network.forget(id);
  }
  await host.minors.release(id);
  host.traffic.forget(id);
  for (const listener of host.stopListeners) listener(id);
  await rm(bootFolder(host.stateDir, id), { recursive: true, force: true });
}
