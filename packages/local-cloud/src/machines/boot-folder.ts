import { join } from 'node:path';

/** Returns the host directory with an instance's boot files, which is mounted read-only in its container. */
export function bootFolder(stateDir: string, instanceId: string): string {
  return join(stateDir, 'machines', instanceId);
}
