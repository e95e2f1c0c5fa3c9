import { ensureBase, suiteOfBase } from '../base-image.js';
import type { Context } from '../context.js';
import { errorMessage } from '../error-message.js';
import { EnforcementFailed } from '../firewall/keep-traffic.js';
import { applyInstanceDiesFault } from '../machine-faults/dies.js';
import { createStorage } from '../lifecycle/volume-storage.js';
import type { MachineSpec } from '../machines/port.js';
import type { Instance } from '../model/instance.js';
import { instanceTypes } from '../model/instance-types.js';
import { omit } from '../model/omit.js';
import { volumesOf } from '../model/store.js';
import type { Volume } from '../model/volume.js';
import { ApiError } from '../protocol/error.js';
import { handleGuestExit } from '../lifecycle/exited.js';
import { releaseInstance } from '../lifecycle/release.js';

/** Boots a recorded instance. Its state stays `pending` until the container runs and its volumes are attached, then becomes `running`. */
export async function boot(context: Context, instance: Instance, hostImageId: string): Promise<void> {
  try {
    if ((await waitForBaseImage(context, instance.id, hostImageId)) === 'not-wanted') {
      await releaseInstance(context, instance.id);
      return;
    }
    // The role's credentials must be ready before the guest can query the metadata service.
    if (instance.profile !== undefined) {
      await context.roleKeys.prepare(instance.profile.roleName, instance.id);
    }
    // Update all firewalls during the boot: a new instance blocks all traffic until its rules are set, and its peers must accept it before
    // it is reported as running.
    const [failure] = await Promise.all([
      context.traffic.follow(),
      bootMachine(context, instance, hostImageId),
    ]);
    if (failure !== undefined && concerns(failure, instance.id)) throw failure;
    for (const volume of volumesOf(context.store, instance.id))
      await attachLaunchVolume(context, instance, volume);
    await context.pause(context.latency.boot);
    await arrive(context, instance.id);
  } catch (cause) {
    await fail(context, instance.id, cause);
    throw cause;
  }
}

/** Whether a firewall failure affects this instance. Failures on other instances do not fail its launch. */
function concerns(failure: Error, instanceId: string): boolean {
  return !(failure instanceof EnforcementFailed) || failure.instanceIds.includes(instanceId);
}

async function bootMachine(context: Context, instance: Instance, hostImageId: string): Promise<void> {
  await context.host.machines.make(machineSpec(context, instance, hostImageId));
  if (instance.network.assigned.length > 1) {
    await context.host.machines.setAddresses(instance.id, instance.network.assigned);
  }
  await context.host.machines.start(instance.id);
}

/** How often to check whether an instance that is waiting for its base image has been terminated (ms). */
const pollIntervalMs = 200;

/** Waits for the instance's base image, which may take minutes to build. Returns early if the instance is terminated. */
async function waitForBaseImage(
  context: Context,
  instanceId: string,
  hostImageId: string,
): Promise<'there' | 'not-wanted'> {
  const made = ensureBase(context, hostImageId, (phase) => setPendingReason(context, instanceId, phase));
  let timer: NodeJS.Timeout | undefined;
  const terminated = new Promise<'not-wanted'>((resolve) => {
    timer = setInterval(() => {
      if (context.store.instances.get(instanceId)?.state === 'shutting-down') resolve('not-wanted');
    }, pollIntervalMs);
  });
  try {
    return await Promise.race([made.then(() => 'there' as const), terminated]);
  } finally {
    clearInterval(timer);
    setPendingReason(context, instanceId, undefined);
  }
}

/** Shows the base image's build progress as the pending instance's state reason. */
function setPendingReason({ store }: Context, instanceId: string, phase: string | undefined): void {
  const current = store.instances.get(instanceId);
  if (current?.state !== 'pending' || current.stateReason?.message === phase) return;
  const plain = omit(current, 'stateReason');
  store.instances.put(
    instanceId,
    phase === undefined ? plain : { ...plain, stateReason: { code: 'pending', message: phase } },
  );
}

/** Returns the container specification for an instance that boots from the given host image. */
export function machineSpec({ mode }: Context, instance: Instance, hostImageId: string): MachineSpec {
  const type = instanceTypes.get(instance.instanceType);
  if (type === undefined) throw new ApiError('InternalError', `no such type ${instance.instanceType}`, 500);
  const suite = suiteOfBase(hostImageId);
  // Debian's initramfs mounts /run with a tenth of the memory.
  const strict = {
    runMiB: Math.floor(type.memoryMiB / 10),
    ...(suite === undefined ? {} : { amiSourcesOf: suite }),
  };
  return {
    ...(mode.strict ? strict : {}),
    instanceId: instance.id,
    vpcId: instance.placement.vpcId,
    imageId: hostImageId,
    privateIp: instance.network.assigned[0] ?? '',
    macAddress: instance.network.macAddress,
    ...(instance.publicIp === undefined ? {} : { publicIp: instance.publicIp }),
    hostname: instance.hostname,
    vcpus: type.vcpus,
    memoryMiB: type.memoryMiB,
  };
}

async function attachLaunchVolume(context: Context, instance: Instance, volume: Volume): Promise<void> {
  if (volume.kind === 'data') {
    await createStorage(context, volume);
    await context.host.volumes.attach(volume.id, instance.id, volume.attachment?.device ?? '');
  }
  context.store.volumes.change(volume.id, (current) =>
    current.attachment === undefined
      ? current
      : { ...current, attachment: { ...current.attachment, state: 'attached' } },
  );
}

/**
 * Moves a pending instance to `running`. An instance that was terminated meanwhile is unchanged, and one whose guest shut down during the
 * simulated boot delay is stopped or terminated.
 */
export async function arrive(context: Context, instanceId: string): Promise<void> {
  const { instances } = context.store;
  const machine = await context.host.machines.state(instanceId);
  const instance = instances.get(instanceId);
  if (instance?.state !== 'pending') return;
  if (machine !== 'running') {
    handleGuestExit(context, instance);
    return;
  }
  instances.put(instanceId, { ...instance, state: 'running' });
  applyInstanceDiesFault(context, instanceId);
}

/** Terminates an instance whose launch failed, with the reason, as EC2 does. */
async function fail(context: Context, instanceId: string, cause: unknown): Promise<void> {
  const message = errorMessage(cause);
  context.store.instances.change(instanceId, (current) => ({
    ...current,
    state: 'shutting-down',
    stateReason: { code: 'Server.InternalError', message: `Server.InternalError: ${message}` },
    transitionReason: 'Server.InternalError',
  }));
  await releaseInstance(context, instanceId);
}
