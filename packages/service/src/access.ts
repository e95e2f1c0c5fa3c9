import type { ClusterLayout, SecretStore } from './cluster.js';
import type { ClusterConnection } from './connection.js';

/** The cluster to which access is managed. */
export interface AccessContext {
  readonly description: ClusterLayout;
  readonly reach: ClusterConnection;
  /** The secrets that nodes read. */
  readonly secrets: SecretStore;
  /** Operator-only secrets: signing keys, passwords, and the record of grants. */
  readonly operators: SecretStore;
  /** The current time, in milliseconds since the epoch. */
  readonly now: number;
  /**
   * Records the ids of logins outside the data, so that no restore brings them back. `issue` and `end` get it, and must call it before they
   * revoke a login. `end` calls it even if it finds none.
   */
  readonly recordRevocation?: (logins: readonly string[]) => Promise<void>;
  /** Asks the operator, and rejects if the answer is no. `end` gets it, for a revocation that affects other applications than the named one. */
  readonly requireConfirmation?: (question: string) => Promise<void>;
}

/** The access requested for an application. */
export interface AccessWanted {
  /** The application's name: lower-case letters, digits and dashes. */
  readonly name: string;
  /** Prefix of the keys that the application may read and write. Null keeps its current prefix, or uses `NAME/` for a new application. */
  readonly prefix: string | null;
  /** Replaces the default prefix of a described service. Unlike `prefix`, it is ignored if applications share one login. */
  readonly defaultPrefix?: string;
  readonly days: number;
  /** Set if `days` was given explicitly. */
  readonly daysSaid?: true;
  /** The application's own rules, in the service's language, instead of a prefix. Only a service with `takesPolicy` gets them. */
  readonly policy?: string;
  /** Asks for a login that can read metrics, and no data. Only a service with `takesMonitoring` gets it. */
  readonly monitoring?: true;
  /** The record of the application's grant, if a restore has removed that along with its login. */
  readonly lostGrant?: string;
}

/** An application that may use the cluster. */
export interface AccessGrant {
  readonly name: string;
  /** A description of the application's permissions: `read and write keys that begin with billing/`. */
  readonly may: string;
  /** When the credentials expire (ISO 8601), or null if they do not. */
  readonly ends: string | null;
}

/** New credentials. They are stored nowhere else. */
export interface AccessIssued {
  readonly kind: 'issued';
  readonly grant: AccessGrant;
  /** The id of the new login, if the service has `logins`. */
  readonly login?: string;
  /** The id of a second login that was issued with it, for the application's agent. */
  readonly agentLogin?: string;
  /** The contents of the credential files, by file name. */
  readonly files: Readonly<Record<string, string>>;
  /** The endpoints for the application. */
  readonly addresses: readonly string[];
  /** Warnings about further access that the credentials give, one sentence each. */
  readonly cautions?: readonly string[];
  /** The manual steps that may follow, in order. */
  readonly steps?: readonly AccessStep[];
  /** Set if all applications get the same credentials, which therefore cannot be revoked for one of them. */
  readonly isShared?: true;
}

/** A remaining manual step, and the command for it. */
export interface AccessStep {
  readonly says: string;
  readonly next?: AccessRefused['next'];
}

/** The result of a revocation. `but` and `steps` describe any access that remains. */
export interface AccessEnded {
  readonly kind: 'ended';
  /** A message that replaces the default one if only part of the access is revoked. */
  readonly says?: string;
  /** A sentence about access that continues for a while. */
  readonly but?: string;
  /** The manual steps that revoke the remaining access, in order. */
  readonly steps?: readonly AccessStep[];
}

/** Why nothing was changed, and the command that helps. */
export interface AccessRefused {
  readonly kind: 'refused';
  readonly because: string;
  readonly next?: { readonly command: string; readonly args?: string };
}

/** A user, role or token that Moult has created for an application. */
export interface ApplicationLogin {
  /** Identifies the login in the service's data. It is no secret. */
  readonly id: string;
  readonly application: string;
  /** Set if it exists, but cannot log in. */
  readonly isDisabled?: true;
  /** The record of its application's grant, if the service can tell. Default: the record in the backup. */
  readonly grant?: string;
}

/** Lets a restore revoke logins again, and bring the records of grants in line with the restored data. Both calls are retried. */
export interface ApplicationLogins {
  /** An application's grant is the operator-only secret with this prefix and its name. The value must be no secret. */
  readonly grantPrefix: string;
  /** Set if each `issue` creates one login that works without the earlier ones. It enables `access end NAME --earlier`. */
  readonly areIndependent?: true;
  /** The value of `--prefix` that repeats a grant. Null if `AccessWanted.lostGrant` is enough for that. Pure. */
  readPrefix(grant: string): string | null;
  /** Lists the logins in the service's data. It is called only while members require authentication. */
  list(context: AccessContext): Promise<readonly ApplicationLogin[]>;
  /** Revokes these logins. It must be idempotent, and leave the grants unchanged. */
  revoke(context: AccessContext, logins: readonly ApplicationLogin[]): Promise<void>;
}

/** The capability to issue and revoke credentials of applications. */
export interface ApplicationAccess {
  /** Whether members require authentication. */
  isAsked(context: AccessContext): Promise<boolean>;
  /** Issues new credentials. Earlier credentials of the same application stay valid until they expire. */
  issue(context: AccessContext, wanted: AccessWanted): Promise<AccessIssued | AccessRefused>;
  /** Set if `issue` accepts an application's own rules. */
  readonly takesPolicy?: true;
  /** Set if the service's metrics need a login, which `issue` can create. */
  readonly takesMonitoring?: true;
  /** Lists the applications that have access, without querying a member. */
  list(operators: SecretStore): Promise<readonly AccessGrant[]>;
  /** Set if no grant expires, so that `status` can report certificates without permission for the operator-only secrets. */
  readonly neverExpires?: true;
  /** Expiry of the members' own certificates (ISO 8601); queries no member. Omit if the driver reports it. */
  membersEnd?(operators: SecretStore, secrets?: SecretStore): Promise<string | null>;
  /** Revokes the credentials of this name. */
  end(context: AccessContext, name: string): Promise<AccessEnded | AccessRefused>;
  /** `shared`: all applications have one login, which is never revoked. If omitted, a restore only warns that revoked access may be back. */
  readonly logins?: ApplicationLogins | 'shared';
  /** Turns authentication on; must be idempotent. `if-wanted`: only if the cluster was created to require it. */
  enable(
    context: AccessContext,
    when: 'if-wanted' | 'now',
  ): Promise<
    { readonly kind: 'enabled' | 'unchanged'; readonly steps?: readonly AccessStep[] } | AccessRefused
  >;
  /** Rotates the passwords of the users that Moult created; must be idempotent. Applications keep their access. */
  readonly renewPasswords?: (
    context: AccessContext,
  ) => Promise<{ readonly kind: 'renewed'; readonly users: readonly string[] } | AccessRefused>;
}
