import type { ThrowawayOptions } from '../test-create/test-create.js';
import { testUpgrade } from './test-upgrade.js';
import type { SessionOptions } from '../../provisioned/session/open-session.js';

/** Runs the test in a new throwaway environment. */
export function runInAccount(options: SessionOptions, request: ThrowawayOptions): Promise<void> {
  return testUpgrade(options, request);
}
