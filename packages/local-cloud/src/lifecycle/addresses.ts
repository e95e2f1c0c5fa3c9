import type { Context } from '../context.js';
import { holdMetadata } from '../imds-view.js';

/**
 * Updates the network to match the assigned addresses. List the previous holder first, so that an address is never routed to two instances.
 * As on EC2 this is asynchronous; the metadata service shows when it is done.
 */
export function moveAddresses(context: Context, instanceIds: readonly string[]): void {
  const what = `move addresses of ${instanceIds.join(', ')}`;
  context.work.queue(`delay ${what}`, what, async () => {
    await context.pause(context.latency.addressMove);
    context.work.queue('addresses', what, async () => {
      // Update the firewalls before and after the move, so that rules that refer to a security group match the address for as long as
      // either instance uses it.
      await context.traffic.follow();
      for (const id of instanceIds) await deliver(context, id);
      await context.traffic.follow();
    });
  });
}

async function deliver(context: Context, instanceId: string): Promise<void> {
  const { instances } = context.store;
  // Wait for a pending instance to boot, because its container cannot take addresses yet.
  if (instances.get(instanceId)?.state === 'pending') await context.work.caughtUp(instanceId);
  const instance = instances.get(instanceId);
  if (instance === undefined || ['terminated', 'shutting-down'].includes(instance.state)) return;
  const { assigned } = instance.network;
  await context.host.machines.setAddresses(instanceId, assigned);
  holdMetadata(context, instanceId);
  instances.change(instanceId, (current) => ({
    ...current,
    network: { ...current.network, delivered: assigned },
  }));
}
