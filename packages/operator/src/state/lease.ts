import { S3Lease } from '@moult/aws';
import type { RunRecords } from './current-run.js';

/**
 * A lease of a cluster: the one that every change requires, the one for volume backups, the one for their copies in another region, or the
 * one for the image trials of an adopted cluster.
 */
export type LeaseName = 'backup-lease.json' | 'check-image.json' | 'copy-lease.json' | 'lease.json';

/** Returns a lease of a cluster, without acquiring it. `now` is the holder's clock (ms). */
export function openLease(
  { s3, place }: RunRecords,
  now: () => number,
  name: LeaseName = 'lease.json',
): S3Lease {
  return new S3Lease(s3, { ...place, name }, now);
}
