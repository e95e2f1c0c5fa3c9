import { sweepAll, type SweptEnvironment } from './sweep.js';
import type { SessionOptions } from '../../provisioned/session/open-session.js';
import type { CommandRequest } from './index.js';

/** Removes what has expired, in every environment. */
export function runInAccount(
  options: SessionOptions,
  { dryRun = false }: CommandRequest,
): Promise<readonly SweptEnvironment[]> {
  return sweepAll(options, { dryRun });
}
