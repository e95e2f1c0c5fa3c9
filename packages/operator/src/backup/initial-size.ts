import { CommandFailed } from '@moult/service';
import {
  secretsOf,
  type AccountSession,
  type ClusterSession,
} from '../provisioned/session/cluster-session.js';
import { findSource } from './choose-backup.js';
import type { RestoreJob } from './restore-data.js';

type Backup = Pick<RestoreJob, 'manifest' | 'saved'>;

/** Older backups lack the value, and their clusters could not grow. */
function parseInitialSize({ manifest, saved }: Backup): number {
  return Number(saved.get('initial-size') ?? Object.keys(manifest.volumes ?? {}).length);
}

/**
 * Safety rule: a node must own the ranges of the volume that it loads, so a partitioned cluster must have grown as the backup's did.
 * @throws {CommandFailed} (4)
 */
export async function refuseOtherPlacement(session: AccountSession, backup: Backup): Promise<void> {
  const wanted = parseInitialSize(backup);
  const own = await session.release.service.backup?.initialSize?.read(secretsOf(session).nodes);
  if (own === undefined || own === wanted) return;
  const because = `The backup's cluster was created with ${String(wanted)} nodes, and this one with ${String(own)}, so their nodes hold different parts of the data. Restore it to an environment without a cluster or kept data.`;
  throw CommandFailed.of('backup-incompatible', 4, because, session.hints.other('backup', 'list'));
}

/** Makes a cluster that has yet to be created place its data as the backup's did. */
export async function presetPlacement(session: AccountSession, backup: Backup): Promise<void> {
  await session.release.service.backup?.initialSize?.preset(
    secretsOf(session).nodes,
    parseInitialSize(backup),
  );
}

/** Like {@link presetPlacement}, for a caller that creates the cluster itself before it restores this backup. */
export async function prepareForBackup(
  session: ClusterSession,
  backup: { readonly id: string; readonly environment: string },
): Promise<void> {
  if (session.release.service.backup?.initialSize === undefined) return;
  const chosen = await findSource(session, backup);
  await presetPlacement(session, { ...chosen, ...(await chosen.read()) });
}
