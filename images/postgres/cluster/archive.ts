import type { ImageDefinitionInput } from '@moult/image-builder';
import { recipeFolder } from '@moult/image-builder/internal';

const scripts = [
  'archive',
  'archive-configure.sh',
  'archive-leftovers.sh',
  'archive-recovery.sh',
  'archive-schedule.sh',
  'archive-standby.sh',
  'archive-wal',
  'archive_listing.py',
];

/** Adds pgBackRest and its scripts. Every image has them, so that environments with and without point-in-time recovery can share one. */
export function addArchive(image: ImageDefinitionInput): ImageDefinitionInput {
  const [from, units] = ['recovery/archive', '/etc/systemd/system'];
  return {
    ...image,
    folders: { ...image.folders, recovery: recipeFolder(import.meta.dirname) },
    files: [
      ...(image.files ?? []),
      ...scripts.map((name) => ({
        from: `${from}/${name}`,
        to: `/usr/lib/moult/${name}`,
        mode: 0o755,
      })),
      { from: `${from}/archive.conf`, to: `${units}/postgres.service.d/archive.conf` },
      { from: `${from}/postgres-backups.service`, to: `${units}/postgres-backups.service` },
    ],
    provision: [...(image.provision ?? []), { script: `${from}/install.sh`, deadlineSeconds: 300 }],
  };
}
