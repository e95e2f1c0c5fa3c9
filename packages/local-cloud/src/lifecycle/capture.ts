import type { Context } from '../context.js';
import { errorMessage } from '../error-message.js';
import type { Instance } from '../model/instance.js';

/** A request to capture an instance's root file system as an image. */
export interface Capture {
  readonly imageId: string;
  readonly instance: Instance;
  /** Whether to shut a running instance down first for a consistent file system, as CreateImage does by default. */
  readonly reboot: boolean;
}

/** The guest's shutdown grace period before the capture, in seconds. */
const shutdownSeconds = 120;

/** Queues the capture of a machine's root file system; the image becomes available, or failed with the reason. */
export function captureMachine(context: Context, { imageId, instance, reboot }: Capture): void {
  const { images, snapshots } = context.store;
  const rootSnapshots = () =>
    snapshots.all().filter(({ content }) => content.kind === 'root' && content.hostImageId === imageId);
  context.work.queue(instance.id, `create ${imageId}`, async () => {
    try {
      await capture(context, imageId, { id: instance.id, reboot });
      // Save the image before it becomes available, so that any image reported as available survives the cloud.
      await context.imageStore.save(imageId);
    } catch (cause) {
      const stateReason = errorMessage(cause);
      images.change(imageId, (image) => ({ ...image, state: 'failed', stateReason }));
      for (const { id } of rootSnapshots()) snapshots.change(id, (snap) => ({ ...snap, state: 'error' }));
      throw cause;
    }
    context.work.queue(imageId, `complete ${imageId}`, async () => {
      await context.pause(context.latency.image);
      for (const { id } of rootSnapshots()) snapshots.change(id, (snap) => ({ ...snap, state: 'completed' }));
      images.change(imageId, (image) =>
        image.state === 'pending' ? { ...image, state: 'available' } : image,
      );
    });
  });
}

async function capture(
  context: Context,
  imageId: string,
  machine: { readonly id: string; readonly reboot: boolean },
): Promise<void> {
  const { machines, images } = context.host;
  const running = (await machines.state(machine.id)) === 'running';
  if (!running || !machine.reboot) {
    await images.capture(imageId, machine.id);
    return;
  }
  await machines.stop(machine.id, { graceSeconds: shutdownSeconds });
  try {
    await images.capture(imageId, machine.id);
  } finally {
    // Restart the instance even if the capture failed.
    await machines.start(machine.id);
  }
}
