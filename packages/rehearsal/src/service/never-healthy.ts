import { createHash } from 'node:crypto';
import type { LoadedDefinition } from '@moult/image-builder/internal';
import type { ClusterSource } from '@moult/operator/internal';

/** A systemd drop-in that makes a service start and stay active, but never respond. */
const silent = '[Service]\nType=exec\nExecStart=\nExecStart=/bin/sleep infinity\n';

/**
 * Derives an image that passes its image tests but never becomes healthy in a cluster, which only the canary detects. It has its own
 * version, so that it is never mistaken for the good image.
 */
export function deriveUnhealthyImage(
  { definition, contents }: LoadedDefinition,
  { unit, version }: { readonly unit: string; readonly version: string },
): LoadedDefinition {
  const { from, to } = locateDropIn(unit);
  return {
    definition: {
      ...definition,
      version,
      files: [...definition.files, { from, to, mode: 0o644, owner: 'root:root' }],
    },
    contents: new Map([...contents, [from, Buffer.from(silent)]]),
  };
}

/** Adds the same drop-in to the image of a cluster definition. Pure. */
export function breakService({ definition, contents }: ClusterSource): ClusterSource {
  const { image, service } = definition;
  const sha256 = createHash('sha256').update(silent).digest('hex');
  const files = [...image.files, { ...locateDropIn(service.name), mode: 0o644, sha256 }];
  return {
    definition: { ...definition, image: { ...image, files } },
    contents: new Map([...contents, [sha256, Buffer.from(silent)]]),
  };
}

function locateDropIn(unit: string): { readonly from: string; readonly to: string } {
  return { from: 'silent.conf', to: `/etc/systemd/system/${unit}.service.d/silent.conf` };
}
