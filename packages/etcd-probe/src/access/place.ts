import type { OperatorSecrets } from '../secrets/access-authority.js';
import type { NamedNode } from '../secrets/new-etcd-secrets.js';
import type { RenewableSecrets } from '../secrets/renew-etcd-secrets.js';
import type { EtcdReach } from './reach.js';

/** The connection, nodes and secret stores that the access control functions work on. */
export interface EtcdAccessPlace {
  readonly reach: EtcdReach;
  readonly nodes: readonly NamedNode[];
  /** The secrets that nodes read. */
  readonly secrets: RenewableSecrets;
  /** The secrets that only operators may read. */
  readonly operators: OperatorSecrets;
}

/** The reason why an access control operation is refused. */
export type EtcdAccessRefusal =
  /** These nodes must restart: they started before the CA that signs applications' certificates existed, so they do not trust it yet. */
  | { readonly kind: 'not-read'; readonly nodes: readonly string[] }
  /** The name belongs to a member, to `root`, or to a user that Moult did not create. */
  | { readonly kind: 'name-taken' }
  /** No application has this name. */
  | { readonly kind: 'unknown' }
  /** Authentication is disabled, so the certificate has full access until it expires (milliseconds since the epoch). */
  | { readonly kind: 'open-to-all'; readonly ends: number }
  /** The operator's certificate has a common name, so members would reject Moult's own requests once authentication is enabled. */
  | { readonly kind: 'named-operator' }
  /** etcd 3.4 cannot be upgraded with authentication enabled, and loses passwords in a mixed cluster with 3.5. */
  | { readonly kind: 'old-version'; readonly version: string }
  /** Authentication is disabled, so there are no passwords. */
  | { readonly kind: 'asks-nobody' }
  /** Authentication was enabled outside Moult, which does not know the password of `root`. */
  | { readonly kind: 'foreign-root' };
