import { type Clients, ensureSnapshotKey, type ObjectLocation } from '@moult/aws/internal';
import type { SnapshotKey } from '@moult/service';
import { memoize } from '../account/memoize.js';

/**
 * Returns the source of the key for a cluster's local snapshots, which creates the key at its first use. The key is in the state bucket,
 * because that is the only store that the IAM policy of every operator allows.
 */
export function provideSnapshotKey(
  s3: Clients['s3'],
  region: string,
  { bucket, prefix }: ObjectLocation,
): () => Promise<SnapshotKey> {
  return memoize(async () => ({
    location: { region, bucket, prefix },
    secret: await ensureSnapshotKey(s3, { bucket, prefix }),
  }));
}
