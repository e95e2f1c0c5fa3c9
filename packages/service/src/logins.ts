import type { AccessContext } from './access.js';

/**
 * What fails without a login. `health`: observing the members. `restart`: any run that stops a member. `membership`: adding or removing a
 * member. `backup`: taking one.
 */
export type LoginUse = 'health' | 'restart' | 'membership' | 'backup';

/** A password or token that Moult has stored for one of its users. */
export interface StoredLogin {
  /** The user's name, which is unique among the service's logins. */
  readonly user: string;
  /** The full name of the SSM parameter. */
  readonly parameter: string;
  /** Empty if no run or backup needs the login. `status` tests it nevertheless. */
  readonly neededFor: readonly LoginUse[];
  /** Logs in on a new connection, within a deadline. False only if the member says that the secret is wrong; rejects on any other failure. */
  isAccepted(node: string): Promise<boolean>;
}

/** The logins to reset. */
export interface LoginResetContext extends AccessContext {
  /** The users whose logins are rejected. */
  readonly users: readonly string[];
  /** The nodes whose members have responded to the test. They are a majority. */
  readonly responding: readonly string[];
}

/** Detects and undoes a change of Moult's passwords or tokens that was made outside Moult. */
export interface LoginSupport {
  /** Lists the stored logins. Empty if the cluster requires none. */
  list(context: AccessContext): Promise<readonly StoredLogin[]>;
  /** Makes the members accept the stored secrets, even if none works. It must keep authentication on, and be safe to repeat. */
  reset(context: LoginResetContext): Promise<void>;
}
