import { destroy } from './destroy.js';
import type { OpenProvisioned } from '../command.js';
import type { CommandRequest } from './index.js';

/** Destroys the cluster. */
export function runProvisioned(
  { session, confirm }: OpenProvisioned,
  { deleteData = false }: CommandRequest,
): Promise<void> {
  return destroy(session, { deleteData, confirm });
}
