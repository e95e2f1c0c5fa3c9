import type { Context } from '../context.js';
import { releaseInstance } from '../lifecycle/release.js';
import { leave } from '../lifecycle/stop.js';

/** EC2's state reason for an instance that it could not keep running. */
const internalError = {
  code: 'Server.InternalError',
  message: 'Server.InternalError: Internal error on launch',
} as const;

/** Kills and terminates a newly running instance if an `instance-dies` fault matches it. */
export function applyInstanceDiesFault(context: Context, instanceId: string): void {
  const { store, faults, work, clock, host } = context;
  const instance = store.instances.get(instanceId);
  if (instance?.state !== 'running') return;
  const struck = faults.strike(
    'instance-dies',
    ({ zone, instanceType, imageId }) =>
      (zone === undefined || zone === instance.placement.zone) &&
      (instanceType === undefined || instanceType === instance.instanceType) &&
      (imageId === undefined || imageId === instance.imageId),
    `${instanceId} dies`,
  );
  if (struck === undefined) return;
  // Wait for the fault's delay outside the instance's job queue, so that other operations on the instance can run meanwhile.
  void clock.delay((struck.fault.seconds ?? 0) * 1000, work.signal).then(() => {
    if (store.instances.get(instanceId)?.state !== 'running') return;
    leave(context, instanceId, 'shutting-down', internalError);
    work.queue(instanceId, `lose ${instanceId}`, async () => {
      await host.disturb.kill(instanceId);
      await releaseInstance(context, instanceId);
    });
  });
}
