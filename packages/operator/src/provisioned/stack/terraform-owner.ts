import { PutObjectCommand, type S3Client } from '@aws-sdk/client-s3';
import {
  type Owner,
  type OwnerState,
  ownerState,
  ownerText,
  parseOwner,
  tryParseRecord,
} from '@moult/aws/internal';
import { z } from 'zod';
import { readObject } from '../../account/read-object.js';

/** The processes that last worked on a stack: the runner, and Terraform once it was started. */
export interface TerraformOwner {
  readonly holder: string;
  readonly processes: readonly Owner[];
  /** The last state lock that a Terraform started by Moult was observed to hold; null if none was. */
  readonly lock: HeldLock | null;
}

/** A state lock and the Terraform process that took it. Lock ids are unique, so the pairing never becomes wrong. */
export interface HeldLock {
  readonly id: string;
  readonly by: Owner;
}

const schema = z.object({
  holder: z.string(),
  processes: z.array(z.string()),
  lock: z.object({ id: z.string(), by: z.string() }).nullish(),
});

/** Records the processes that work on a stack, or none once the work is done. Only a recorded process can be proved dead. */
export async function noteOwner(
  s3: S3Client,
  at: { readonly bucket: string; readonly prefix: string },
  { holder, processes, lock }: TerraformOwner,
): Promise<void> {
  const Body = JSON.stringify({
    holder,
    processes: processes.map(ownerText),
    lock: lock === null ? null : { id: lock.id, by: ownerText(lock.by) },
  });
  await s3.send(new PutObjectCommand({ Bucket: at.bucket, Key: `${at.prefix}terraform.json`, Body }));
}

/**
 * Reads the record of the processes that work on a stack. Null if it is missing or damaged, in which case no lock can be proved stale.
 * @throws {CommandFailed} (1) if a newer Moult wrote it.
 */
export async function readOwner(
  s3: S3Client,
  at: { readonly bucket: string; readonly prefix: string },
): Promise<TerraformOwner | null> {
  const key = `${at.prefix}terraform.json`;
  const text = await readObject(s3, at.bucket, key);
  const parsed = tryParseRecord(`s3://${at.bucket}/${key}`, text ?? '', schema);
  if (parsed.kind === 'damaged') return null;
  const { holder, processes, lock } = parsed.value;
  const by = parseOwner(lock?.by ?? '');
  return {
    holder,
    processes: processes.flatMap((text) => parseOwner(text) ?? []),
    lock: lock == null || by === undefined ? null : { id: lock.id, by },
  };
}

/** The liveness of a stack's recorded processes. Dead only if all are. A process on another host is `unknown`, because it cannot be checked from here. */
export function stateOfOwner(
  owner: Pick<TerraformOwner, 'processes'> | null,
  stateOf: (process: Owner) => OwnerState = ownerState,
): OwnerState {
  if (owner === null || owner.processes.length === 0) return 'unknown';
  const states = owner.processes.map((one) => stateOf(one));
  if (states.includes('alive')) return 'alive';
  return states.includes('unknown') ? 'unknown' : 'dead';
}

/**
 * Whether a lock is the one that Moult's Terraform was observed to hold, and that process is dead. Time and host prove nothing: a manual Terraform run
 * on this host may hold a live lock. Pure except for `stateOf`.
 */
export function isStaleLock(
  noted: HeldLock | null,
  id: string,
  stateOf: (process: Owner) => OwnerState = ownerState,
): boolean {
  return noted !== null && noted.id === id && stateOf(noted.by) === 'dead';
}
