import type { Context } from '../context.js';
import type { Instance } from '../model/instance.js';
import { releasePublicAddress } from './public-address.js';
import { instanceInitiated, leave } from './stop.js';
import { beginTerminate } from './terminate.js';

/**
 * Handles a guest shutdown or crash. The instance is stopped or terminated, depending on its shutdown behaviour.
 * https://docs.aws.amazon.com/AWSEC2/latest/UserGuide/Using_ChangingInstanceInitiatedShutdownBehavior.html
 */
export function handleMachineExit(context: Context, instanceId: string): void {
  const instance = context.store.instances.get(instanceId);
  // Ignore the container's exit if the instance is still pending (`arrive` handles that) or failed to boot: on EC2 such an instance stays
  // `running`.
  if (instance?.state === 'running' && instance.systemDown !== true) handleGuestExit(context, instance);
}

/** Stops or terminates an instance whose guest has shut down or crashed. */
export function handleGuestExit(context: Context, instance: Instance): void {
  const instanceId = instance.id;
  if (instance.shutdownBehavior === 'terminate') {
    beginTerminate(context, instanceId, instanceInitiated);
    return;
  }
  leave(context, instanceId, 'stopping', instanceInitiated);
  context.work.queue(instanceId, `note that ${instanceId} stopped`, async () => {
    await releasePublicAddress(context, instanceId);
    await context.pause(context.latency.stop);
    context.store.instances.change(instanceId, (current) =>
      current.state === 'stopping' ? { ...current, state: 'stopped' } : current,
    );
  });
}
