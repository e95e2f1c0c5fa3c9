import type { Account } from './cluster/account.js';
import type { AdoptedCluster } from './cluster/record.js';
import type { AdoptedConnection } from './open-adopted.js';

/** An adopted cluster with open connections, and its AWS account. */
export interface AdoptedSession {
  readonly account: Account;
  readonly cluster: AdoptedCluster;
  readonly opened: AdoptedConnection;
  /** The names of the state that the operator has accepted to lose, with `--accept-loss`. */
  readonly acceptedLosses?: readonly string[] | undefined;
  /** Whether the command has `--verify-writes`. */
  readonly verifiesWrites?: boolean | undefined;
}
