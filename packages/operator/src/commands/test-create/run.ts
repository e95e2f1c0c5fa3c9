import { testCreate, type ThrowawayOptions } from './test-create.js';
import type { SessionOptions } from '../../provisioned/session/open-session.js';

/** Runs the test in a new throwaway environment. */
export function runInAccount(options: SessionOptions, request: ThrowawayOptions): Promise<void> {
  return testCreate(options, request);
}
