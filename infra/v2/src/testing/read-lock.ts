import type { Laboratory } from '@moult/laboratory';

/** The id of the Terraform state lock, and the lock id that Moult recorded as its own; null if absent. */
interface ObservedLock {
  readonly there: string | null;
  readonly noted: string | null;
}

/** Reads the state lock and Moult's record of it. */
export async function readLock(lab: Laboratory): Promise<ObservedLock> {
  const lock = (await read(lab, 'terraform/dev/consul.tflock')) as { ID?: string };
  const note = (await read(lab, 'moult/dev/consul/terraform.json')) as { lock?: { id: string } | null };
  return { there: lock.ID ?? null, noted: note.lock?.id ?? null };
}

/** Whether a lock exists and Moult has recorded it as its own. An unrecorded lock must be removed manually. */
export async function isLockNoted(lab: Laboratory): Promise<boolean> {
  const { there, noted } = await readLock(lab);
  return there !== null && there === noted;
}

async function read(lab: Laboratory, name: string): Promise<unknown> {
  try {
    return JSON.parse(await lab.object(name));
  } catch (error) {
    if (error instanceof Error && error.name === 'NoSuchKey') return {};
    throw error;
  }
}
