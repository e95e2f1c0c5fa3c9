import type { ImageDefinitionInput } from '@moult/image-builder';
import { recipeFolder } from '@moult/image-builder/internal';

/** Adds the quick failover after a crash, and the service that retains WAL for absent members. */
export function addQuickRecovery(image: ImageDefinitionInput): ImageDefinitionInput {
  const [from, units] = ['quick/recovery', '/etc/systemd/system'];
  return {
    ...image,
    folders: { ...image.folders, quick: recipeFolder(import.meta.dirname) },
    files: [
      ...(image.files ?? []),
      { from: `${from}/configure-recovery`, to: '/usr/lib/moult/configure-recovery', mode: 0o755 },
      { from: `${from}/rewind`, to: '/usr/lib/moult/rewind', mode: 0o755 },
      { from: `${from}/run-postgres`, to: '/usr/lib/moult/run-postgres', mode: 0o755 },
      { from: `${from}/retain-wal`, to: '/usr/lib/moult/retain-wal', mode: 0o755 },
      { from: `${from}/recovery.conf`, to: `${units}/postgres.service.d/recovery.conf` },
      { from: `${from}/postgres-retention.service`, to: `${units}/postgres-retention.service` },
    ],
  };
}
