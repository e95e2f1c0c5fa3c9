import { grantArchiveRead, revokeArchiveRead, runAsRoot } from '@moult/aws/internal';
import { partitionOf } from '@moult/cluster-stack/internal';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import { clusterPrefix } from '../provisioned/engine/open-cluster.js';
import {
  clusterId,
  type ClusterSession,
  readCurrentStackState,
} from '../provisioned/session/cluster-session.js';
import { archiveKey, openBackupKeys } from '../provisioned/stack/archive.js';
import { withMemberScripts } from './member-scripts.js';

/** How long a copy may read its source's archive after the last renewal (ms). An interrupted restore can resume within that time. */
const grantMs = 2 * 3_600_000;

/** How often a running restore renews that permission (ms). */
const renewMs = 600_000;

/** The deadline for archiving the source's last WAL (ms). It exceeds the script's own. */
const flushMs = 150_000;

/** The archive of the same cluster in another environment, which a restore reads. */
export class SourceArchive {
  readonly environment: string;
  readonly #session: ClusterSession;
  #grant: { readonly at: number; readonly key: Uint8Array } | null = null;

  constructor(session: ClusterSession, environment: string) {
    this.environment = environment;
    this.#session = session;
  }

  /** Asks the source to archive its last writes. That is optional: it may be gone, and its SSH rules are never changed for this. */
  async flush(script: string): Promise<void> {
    const { environment } = this;
    const { config, say } = this.#session;
    const source = { ...this.#session, config: { ...config, environment } };
    await withMemberScripts(source, flushMs, async (targets) => {
      if (targets.length === 0) throw new Error('It has no running instance.');
      for (const end of await Promise.allSettled(targets.map((one) => runAsRoot(one, script))))
        if (end.status === 'rejected') throw end.reason;
    }).catch((error: unknown) =>
      say(`The archive of ${environment} may lack its last minute of writes. ${errorMessage(error)}`),
    );
  }

  /** Lets this cluster's nodes read the archive, and returns its key. Call it regularly, because the permission expires. */
  async open(): Promise<Uint8Array> {
    const { clients, config, stateBucket: bucket, now } = this.#session;
    const at = now().getTime();
    if (this.#grant !== null && at - this.#grant.at < renewMs) return this.#grant.key;
    const key = (await openBackupKeys(this.#session, this.environment).read([archiveKey])).get(archiveKey);
    const role = (await readCurrentStackState(this.#session))?.role ?? null;
    if (key === undefined) throw new Error(`The key of the archive of ${this.environment} is lost.`);
    if (role === null) throw new Error("Terraform's state has no instance role.");
    const folder = `${clusterPrefix({ ...clusterId(this.#session), environment: this.environment })}archive`;
    const until = new Date(at + grantMs);
    await grantArchiveRead(clients.iam, role, {
      partition: partitionOf(config.region),
      bucket,
      owner: config.stateBucketOwner ?? this.#session.account,
      folder,
      until,
    });
    this.#grant = { at, key: Buffer.from(key) };
    return this.#grant.key;
  }

  /** Safety rule: the nodes lose their access to the archive as soon as the recovery has ended, failed or been abandoned. Idempotent. */
  async close(): Promise<void> {
    this.#grant = null;
    const role = (await readCurrentStackState(this.#session))?.role ?? null;
    if (role !== null) await revokeArchiveRead(this.#session.clients.iam, role);
  }
}
