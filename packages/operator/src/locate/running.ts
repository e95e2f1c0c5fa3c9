import { listClusterInstances, parseVolumeUse, tagKeys, tagOf } from '@moult/aws/internal';
import { CommandFailed } from '@moult/service';
import type { ClusterSource } from '../definition/resolved.js';
import { clusterId, recordsOf, type AccountSession } from '../provisioned/session/cluster-session.js';
import { listInitialisedVolumes } from '../provisioned/stack/initialised-volumes.js';
import {
  type DeploymentRecord,
  readDeployment,
  readStoredSource,
  settledDeployment,
} from '../state/deployment-record.js';

/** The deployed state of an environment: its stored definitions, and whether it has instances or data. */
export interface Running {
  readonly record: DeploymentRecord | null;
  /** The release of each instance. */
  readonly releases: readonly string[];
  /**
   * Without instances: the release that last used all data volumes, if their tags agree. Only this shows then that a recorded change has
   * failed before it reached a node.
   */
  readonly dataReleases?: readonly string[];
  /** The launch template version of each instance. */
  readonly templateVersions?: readonly number[];
  /** Whether the cluster has instances, or data volumes that `destroy` kept. */
  readonly exists: boolean;
}

/** Reads what an environment runs. Changes nothing. */
export async function readRunning(session: AccountSession): Promise<Running> {
  const [record, instances] = await Promise.all([
    readDeployment(recordsOf(session)),
    listClusterInstances(session.clients.ec2Reads, clusterId(session)),
  ]);
  const releases = instances.map(({ tags }) => tagOf(tags, tagKeys.release) ?? '');
  const templateVersions = instances.map(({ templateVersion }) => templateVersion);
  return {
    record,
    releases,
    templateVersions,
    ...(instances.length > 0 ? { exists: true } : await readData(session)),
  };
}

async function readData(session: AccountSession): Promise<Pick<Running, 'dataReleases' | 'exists'>> {
  const volumes = (await listInitialisedVolumes(session)).filter(
    ({ State }) => State !== 'deleting' && State !== 'deleted',
  );
  const uses = volumes.map(({ VolumeId = '', Tags }) =>
    parseVolumeUse(VolumeId, tagOf(Tags, tagKeys.lastUse)),
  );
  const [release, ...others] = new Set(uses.map((use) => use?.release));
  return {
    exists: volumes.length > 0,
    dataReleases: release === undefined || others.length > 0 ? [] : [release],
  };
}

/**
 * The definition that an environment runs, or that last wrote its kept data, with its files. Null if it does not exist.
 * @throws {CommandFailed} (4) if the cluster was not created from a definition.
 */
export async function readRunningSource(session: AccountSession): Promise<ClusterSource | null> {
  const { record, releases, dataReleases, exists } = await readRunning(session);
  if (!exists) return null;
  if (record !== null)
    return readStoredSource(
      recordsOf(session),
      settledDeployment(record, dataReleases ?? releases).definition,
    );
  const because = `${session.config.environment} was not created from a definition, so Moult does not know what it runs. Give --from with a revision that describes it.`;
  throw CommandFailed.of('other-release', 4, because);
}
