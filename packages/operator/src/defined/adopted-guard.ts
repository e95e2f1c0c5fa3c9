import { CommandFailed } from '@moult/service';
import { loadClusters } from '../definition/load.js';
import { resolveAccess } from '../definition/resolve.js';
import type { ManagedCluster } from '../rollout/managed-cluster.js';
import { isOngoing } from '../rollout/situation.js';
import { type CommandLine, definedHints } from './hints.js';

/** A `moult cluster upgrade`. */
export interface AdoptedUpgrade {
  readonly name: string;
  readonly account: string;
  readonly region: string;
  /** The value of `--image`. */
  readonly image: string | undefined;
  readonly managed: Pick<ManagedCluster, 'last' | 'situation'>;
}

/**
 * Safety rule: `moult cluster upgrade` begins no upgrade of a cluster for which the folder's definition requires a rehearsal. It still
 * resumes a run, and completes an aborted one.
 * @throws {CommandFailed} (4)
 */
export async function refuseUnrehearsedUpgrade(
  { name, account, region, image, managed }: AdoptedUpgrade,
  line: CommandLine & { readonly folder: string },
): Promise<void> {
  if (continuesRun(managed, image)) return;
  for (const written of await loadClusters(line.folder, 'access')) {
    for (const environment of Object.keys(written.environments)) {
      const { adopted, access, requireRehearsal } = resolveAccess(written, environment, line.folder);
      const isHere = (access.account ?? account) === account && (access.region ?? region) === region;
      if (adopted !== name || !isHere || !requireRehearsal) continue;
      const because = `${name} is the environment ${environment} of ${written.name} in moult.config.ts, which requires a rehearsal. Set image.id there, and upgrade it with apply.`;
      const hints = definedHints(line, { cluster: written.name, environment });
      throw CommandFailed.of('not-rehearsed', 4, because, hints.other('apply'));
    }
  }
}

function continuesRun({ situation, last }: AdoptedUpgrade['managed'], image: string | undefined): boolean {
  if (isOngoing(situation)) return true;
  return situation.kind === 'aborted-incomplete' && last.progress.plan?.image.id === image;
}
