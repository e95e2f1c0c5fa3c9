import type { ImageDefinitionInput } from '@moult/image-builder';
import { recipeFolder } from '@moult/image-builder/internal';

/** Adds the service that makes a standby's copies of logical slots usable. It is idle unless the cluster has such slots. */
export function addSlotFetcher(image: ImageDefinitionInput): ImageDefinitionInput {
  const [from, units] = ['logical/slots', '/etc/systemd/system'];
  return {
    ...image,
    folders: { ...image.folders, logical: recipeFolder(import.meta.dirname) },
    files: [
      ...(image.files ?? []),
      { from: `${from}/fetch-slot-files`, to: '/usr/lib/moult/fetch-slot-files', mode: 0o755 },
      { from: `${from}/slots.conf`, to: `${units}/postgres.service.d/slots.conf` },
      { from: `${from}/postgres-slots.service`, to: `${units}/postgres-slots.service` },
    ],
  };
}
