/** The part of a provisioned cluster's infrastructure that a service may depend on. */
export interface ClusterLayout {
  readonly environment: string;
  readonly cluster: string;
  readonly nodes: readonly {
    readonly name: string;
    readonly zone: string;
    /** The IP address that stays with the node when its instance is replaced. */
    readonly serviceAddress: string;
    /** Further DNS names that the node's certificate must have, such as that of a load balancer. */
    readonly certificateNames?: readonly string[];
  }[];
  /** The security group of the cluster's clients; absent if the cluster was never opened to clients. */
  readonly clients?: { readonly securityGroupId: string };
}

/** One folder of a cluster's secrets. Values must never be logged or written to disk. */
export interface SecretStore {
  /** The folder, for messages: `/moult/prod/orders`. */
  readonly path: string;
  /** Creates a secret unless it exists. */
  ensure(name: string, make: () => string): Promise<'created' | 'found'>;
  /** Creates or overwrites a secret. */
  replace(name: string, value: string): Promise<void>;
  /** The names of the existing secrets, sorted. */
  list(): Promise<readonly string[]>;
  /** Reads the named secrets. Rejects if one of them does not exist. */
  read(names: readonly string[]): Promise<ReadonlyMap<string, string>>;
  /** Deletes the named secrets, ignoring those that do not exist. */
  delete(names: readonly string[]): Promise<void>;
  /** Deletes every secret of this folder. */
  deleteAll(): Promise<unknown>;
}
