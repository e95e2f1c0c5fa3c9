import type { Context } from '../context.js';

/** Removes a root file system from the host once no image, snapshot or volume refers to it. */
export async function dropHostImage(context: Context, hostImageId: string): Promise<void> {
  const { images, snapshots, volumes } = context.store;
  const imageUses = images.all().some((i) => i.hostImageId === hostImageId && i.state !== 'deregistered');
  const snapshotUses = snapshots
    .all()
    .some(({ content }) => content.kind === 'root' && content.hostImageId === hostImageId);
  const volumeUses = volumes.all().some((volume) => volume.hostImageId === hostImageId);
  if (!imageUses && !snapshotUses && !volumeUses) await context.host.images.remove(hostImageId);
}
