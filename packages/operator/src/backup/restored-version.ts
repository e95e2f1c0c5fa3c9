import type { ClusterDescription } from '@moult/cluster-stack/internal';
import type { ChosenImage } from '../provisioned/session/choose-image.js';
import { readVolumeVersions } from '../provisioned/stack/initialised-volumes.js';
import { refuseDamagingStart } from '../provisioned/stack/refuse-unsafe-creation.js';
import type { Restorable } from './stored-backups.js';
import type { AccountSession } from '../provisioned/session/cluster-session.js';

/**
 * Safety rule: a restore creates production on a version that damages data only if its source or its target already has that version.
 * @throws {CommandFailed} (4)
 */
export async function refuseDamagingRestore(
  session: AccountSession,
  backup: Restorable,
  { image, stack }: { readonly image: ChosenImage; readonly stack: ClusterDescription | null },
): Promise<void> {
  if (!(await readSourceVersions(session, backup)).includes(image.serviceVersion))
    await refuseDamagingStart(session, image, stack);
}

async function readSourceVersions(
  session: AccountSession,
  { manifest, time, upgradedTo }: Restorable,
): Promise<readonly (string | null)[]> {
  if (time === undefined) return [manifest.serviceVersion, upgradedTo ?? null];
  // A point in time has no manifest of its own, so the volumes of the archive's cluster tell its version.
  return readVolumeVersions({ ...session, config: { ...session.config, environment: manifest.environment } });
}
