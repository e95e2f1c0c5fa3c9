import { rm } from 'node:fs/promises';
import { errorMessage } from '../error-message.js';
import type { Entry } from './entry.js';
import {
  listAbandonedEntries,
  entryDirectory,
  readFolder,
  snapshotFile,
  type DamagedImage,
} from './folder.js';
import type { StoreParts } from './store-images.js';

/** The images that were loaded from a store, and those that are damaged. */
export interface LoadedImages {
  readonly loaded: readonly Entry[];
  readonly damaged: readonly DamagedImage[];
}

/** Registers a folder's images with a starting cloud. Damaged ones are reported and skipped. */
export async function loadImages(parts: StoreParts): Promise<LoadedImages> {
  await clearAbandoned(parts);
  const { entries, damaged } = await readFolder(parts.folder);
  const loaded: Entry[] = [];
  const unusable: DamagedImage[] = [...damaged];
  for (const entry of entries) {
    try {
      await adopt(parts, entry);
      loaded.push(entry);
    } catch (cause) {
      const reason = errorMessage(cause);
      unusable.push({ imageId: entry.image.id, reason });
    }
  }
  return { loaded, damaged: unusable };
}

/** Removes the partial entries of processes that were killed while saving an image. */
async function clearAbandoned({ folder, host }: StoreParts): Promise<void> {
  for (const { imageId, directory } of await listAbandonedEntries(folder)) {
    // A leftover temporary directory may come from an interrupted save or an interrupted removal. In both cases the image is discarded.
    await host.images.forget(imageId);
    await rm(directory, { recursive: true, force: true });
  }
}

async function adopt({ folder, store, host }: StoreParts, entry: Entry): Promise<void> {
  const { image, content, snapshots, tags } = entry;
  await host.images.adopt(image.hostImageId, { name: image.id, content });
  const directory = entryDirectory(folder, image.id);
  for (const { id, content: of } of snapshots) {
    if (of.kind === 'volume') await host.volumes.adoptSnapshot(id, snapshotFile(directory, id));
  }
  for (const snapshot of snapshots) store.snapshots.restore(snapshot.id, { ...snapshot, state: 'completed' });
  for (const [id, given] of Object.entries(tags)) store.tags.restore(id, given);
  store.images.restore(image.id, { ...image, state: 'available', owner: 'self' });
}
