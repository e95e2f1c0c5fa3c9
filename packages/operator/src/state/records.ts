import { PutObjectCommand } from '@aws-sdk/client-s3';
import { parseRecord } from '@moult/aws/internal';
import { z } from 'zod';
import { readObject } from '../account/read-object.js';
import type { RunRecords } from './current-run.js';
import { abandonLaterFinalization, type RestoredData } from './finalization-record.js';

/** An object or a folder below a cluster's prefix in the state bucket, and what the commands that end its data do with it. */
interface ClusterRecord {
  readonly name: string;
  /** On `destroy --delete-data`. A plain `destroy` keeps every record for the kept data. */
  readonly onDestroy: 'deleted' | 'kept';
  /** On `cluster release`. */
  readonly onRelease: 'deleted' | 'kept';
  /** Brings the record in line with restored data. Omit if it does not describe the data. */
  readonly onRestore?: (records: RunRecords, restored: RestoredData) => Promise<void>;
}

const deleted = { onDestroy: 'deleted', onRelease: 'deleted' } as const;
const cleanupName = 'resize-cleanup';
const cleanupSchema = z.object({ state: z.enum(['done', 'pending']) });

/** Every record of a provisioned or an adopted cluster. */
export const clusterRecords: readonly ClusterRecord[] = [
  { name: 'journal/finalization.json', ...deleted, onRestore: abandonLaterFinalization },
  // The runs, restores and changes of cluster settings.
  { name: 'journal/', ...deleted },
  { name: 'pins/', ...deleted },
  { name: 'current.json', ...deleted },
  { name: 'reported-restart', ...deleted },
  { name: 'terraform.json', ...deleted },
  { name: 'secrets.json', ...deleted },
  { name: cleanupName, ...deleted },
  { name: 'definition.json', ...deleted },
  { name: 'files/', ...deleted },
  // `destroy` holds the lease, and needs the name of the service until its last step.
  { name: 'lease.json', ...deleted, onDestroy: 'kept' },
  { name: 'service', ...deleted, onDestroy: 'kept' },
  { name: 'backup-lease.json', ...deleted },
  { name: 'copy-lease.json', ...deleted },
  // A destroyed cluster can be restored.
  { name: 'backups/', ...deleted, onDestroy: 'kept' },
  { name: 'archive/', ...deleted, onDestroy: 'kept' },
  // A revocation must last as long as any backup that has the login.
  { name: 'logins.json', ...deleted, onDestroy: 'kept' },
  // A copy of a local snapshot may outlive the cluster, and is useless without this key.
  { name: 'snapshot-key.json', onDestroy: 'kept', onRelease: 'kept' },
  { name: 'cluster.json', ...deleted },
  { name: 'route.json', ...deleted },
  { name: 'held-groups.json', ...deleted },
  { name: 'restart-script', ...deleted },
  { name: 'check-image.json', ...deleted },
  { name: 'images/', ...deleted },
  { name: 'carried-files/', ...deleted },
  // A cluster that is adopted again can still be rolled back.
  { name: 'roots.json', ...deleted, onRelease: 'kept' },
];

/** The names of the records that have this fate on `destroy --delete-data` or `cluster release`. Pure. */
export function listRecords(event: 'onDestroy' | 'onRelease', fate: 'deleted' | 'kept'): readonly string[] {
  return clusterRecords.filter((record) => record[event] === fate).map(({ name }) => name);
}

/** Updates the records that describe data which a restore has replaced. Call it under the lease. Idempotent. */
export async function updateRestoredRecords(records: RunRecords, restored: RestoredData): Promise<void> {
  for (const { onRestore } of clusterRecords) await onRestore?.(records, restored);
}

/** Records whether an abort has skipped the service's last step of a resize, which needs all members. Call it under the lease. */
export async function recordCleanup({ s3, place }: RunRecords, Body: 'done' | 'pending'): Promise<void> {
  await s3.send(new PutObjectCommand({ Bucket: place.bucket, Key: place.prefix + cleanupName, Body }));
}

/** Whether the last step of an aborted resize has yet to run. Throws an Error that names the object if its text is unknown. */
export async function isCleanupRecorded({ s3, place }: RunRecords): Promise<boolean> {
  const state = (await readObject(s3, place.bucket, place.prefix + cleanupName)) ?? 'done';
  const where = `s3://${place.bucket}/${place.prefix}${cleanupName}`;
  return parseRecord(where, JSON.stringify({ state }), cleanupSchema).value.state === 'pending';
}
