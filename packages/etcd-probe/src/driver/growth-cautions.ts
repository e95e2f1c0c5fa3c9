import type { ObservedService } from '@moult/rolling-upgrade/internal';
import type { EtcdClient } from '../client/client.js';
import type { MemberFacts } from '../gather/observation.js';
import { adviseCompaction, adviseShrinking, type EtcdctlAccess } from '../health/etcdctl.js';

const mib = 2 ** 20;

/** A database smaller than this, with fewer than `manyRevisions` revisions, gets no warning about missing compaction. */
const largeBytes = 64 * mib;
const manyRevisions = 100_000;

/** A warning at this share of the quota leaves time to act. */
const nearShare = 0.8;

type Member = Pick<MemberFacts, 'hash'> & {
  readonly status: Pick<MemberFacts['status'], 'dbBytes' | 'revision'>;
};

/** Warns about a database that grows towards its quota, at which etcd stops accepting writes. */
export class GrowthCautions {
  /** The backend quota in bytes, or null if it could not be read. It is read only once, because the metrics page is large. */
  #quota: Promise<number | null> | undefined;

  async of(
    members: readonly Member[],
    leader: Pick<EtcdClient, 'quotaBytes'> | null,
    access: EtcdctlAccess = 'plain',
  ): Promise<Pick<ObservedService, 'alerts' | 'cautions'>> {
    const bytes = Math.max(0, ...members.map(({ status }) => status.dbBytes));
    if (bytes >= largeBytes) this.#quota ??= leader?.quotaBytes?.().catch(() => null);
    const quota = (await this.#quota) ?? Infinity;
    const size = `${String(Math.round(bytes / mib))} MiB`;
    const nearQuota = `The database has ${size}, and etcd stops accepting writes at its quota of ${String(Math.round(quota / mib))} MiB. Raise the setting quota-backend-bytes, or shrink the database. ${adviseShrinking(access)}`;
    // The user cannot change the settings of an etcd that serves another service.
    const settings =
      access === 'node'
        ? ''
        : ' Unless the cluster is new, set auto-compaction-mode to periodic and auto-compaction-retention to 1h.';
    const uncompacted = `The history of the database (${size}) has never been compacted.${settings} ${adviseCompaction(access)}`;
    const isNearQuota = bytes >= nearShare * quota;
    const cautions = [
      ...(members.some(isUncompacted) ? [uncompacted] : []),
      ...(isNearQuota ? [nearQuota] : []),
    ];
    return {
      ...(cautions.length > 0 && { cautions }),
      ...(isNearQuota && { alerts: [{ kind: 'quota-filling', severity: 'warning', message: nearQuota }] }),
    };
  }
}

/** Whether a large database has never been compacted. etcd reports only the last compaction's revision, not its settings. */
function isUncompacted({ hash, status }: Member): boolean {
  const isLarge = status.dbBytes >= largeBytes || status.revision >= manyRevisions;
  return isLarge && hash.kind === 'read' && hash.compactRevision <= 0;
}
