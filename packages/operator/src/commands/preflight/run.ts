import { preflight } from './preflight.js';
import type { Finding } from '../../provisioned/preflight/finding.js';
import type { SessionOptions } from '../../provisioned/session/open-session.js';

/** Checks the account. */
export function runInAccount(options: SessionOptions): Promise<readonly Finding[]> {
  return preflight(options);
}
