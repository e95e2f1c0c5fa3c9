import type { Duplex } from 'node:stream';
import type { RequestLimits } from './client.js';
import type { ClusterConnection, NodeScript, ScriptResult } from './connection.js';
import type { HeavyLoad } from './heavy-load.js';

/** The stored value of a key. */
export interface Found {
  readonly value: string | null;
  /** The store's revision of the key, which every write changes; 0 if the key is absent, or the store has no revisions. */
  readonly version: number;
}

/** The outcome of an operation. `failed`: it certainly had no effect. `unknown`: it may take effect at any later time. */
export type Answer<Result> =
  | { readonly kind: 'ok'; readonly result: Result }
  | { readonly kind: 'failed' | 'unknown'; readonly because: string };

/** A key-value client of one member. The signal is the deadline of an operation. A timeout and a rejection count as `unknown`. */
export interface KvTarget {
  /** The node's name. */
  readonly member: string;
  put(key: string, value: string, signal: AbortSignal): Promise<Answer<null>>;
  /** Compare-and-swap. `false`: the key has changed since `expected` was read, and nothing was written. */
  cas(key: string, value: string, expected: Found, signal: AbortSignal): Promise<Answer<boolean>>;
  /** `consistent`: a linearizable read. `own`: a read of this member's local copy. */
  get(key: string, whose: 'consistent' | 'own', signal: AbortSignal): Promise<Answer<Found>>;
  /** Removes a key. It also succeeds if the key is absent. */
  delete(key: string, signal: AbortSignal): Promise<Answer<null>>;
  /** Closes the client's connections and timers. Omit if it keeps none. */
  close?(): Promise<void>;
}

/** One member's view of itself and its cluster, from its local state. */
export interface QuorumAnswer {
  /** The member's election term. Omit it if the service reports none. A service without a leader omits `term`, `leader` and `lastIndex`, and has the role `replica`. */
  readonly term?: number;
  /** The node that this member considers the leader. */
  readonly leader?: string | null;
  readonly role: 'voter' | 'learner' | 'replica';
  /**
   * For a service whose leader is elected through a separate store, such as Patroni's etcd: whether that store's member on this node has a
   * leader.
   */
  readonly votes?: boolean;
  readonly lastIndex?: number;
  /** The sorted ids of the members that this member lists; null if the response does not include them. */
  readonly configuration: readonly string[] | null;
  /** The version that the member runs. */
  readonly version: string;
  /** The cluster-wide protocol version; null if the service has none. */
  readonly spoken: string | null;
}

/** Samples one member's view of the quorum. */
export interface QuorumProbe {
  readonly node: string;
  /** Queries the member once. */
  look(signal: AbortSignal): Promise<Answer<QuorumAnswer>>;
}

/** A member's identity, as reported by the member. */
export interface MemberIdentity {
  /** The id that the member keeps on its data volume. */
  readonly nodeId: string;
  readonly version: string;
}

/** Bake times: how long a node is monitored after its replacement (ms). The canary is the first node. */
export interface Bakes {
  readonly bakeMs: number;
  readonly canaryBakeMs: number;
}

/** The credentials of a rehearsal's clients, by name. Never log or store them. */
export type ClientCredentials = Readonly<Record<string, string>>;

/** The connection of a rehearsal's clients. */
export interface WorkloadConnection extends ClusterConnection {
  /** Present if clients connect over the network as an application. Otherwise they use the operator's tunnels and secrets. */
  readonly application?: {
    /** The files that `access issue` wrote, by name. */
    readonly credentials: ClientCredentials;
    /** Connects from a machine in the clients' security group to a port on a node's service address. */
    readonly dial: (node: string, port: number) => Promise<Duplex>;
  };
}

/** The machine of an application, which boots the cluster's image and is in the clients' security group. */
export interface ApplicationMachine {
  /** Runs a script as root. */
  run(script: NodeScript): Promise<ScriptResult>;
  /** Connects to a port on the machine's loopback interface. */
  forward(port: number): Promise<Duplex>;
}

/** The replicas of the rehearsal's keys, in a service without a leader. */
export interface Replicas {
  /** How many nodes hold each key. */
  readonly factor: number;
  /**
   * Reads the rehearsal's keys and values from this node's local data. It must not trigger a read repair, and rejects if the local data
   * cannot be determined.
   */
  readonly copyOf: (node: string, connection: WorkloadConnection) => Promise<ReadonlyMap<string, string>>;
}

/** The capability to be rehearsed: client traffic, probes, and the limits by which an upgrade is judged. */
export interface Workload {
  /** The default limit on the time without an acknowledged write (ms). */
  readonly maxOutageMs: number;
  /** The bake times that a rehearsal of this service needs. Omit if the short defaults are enough. */
  readonly bakes?: Bakes;
  /** The longest failover after the leader has died (ms). Default: 10 s. */
  readonly takeoverMs?: number;
  /** Set if the clients can connect only as an application, whatever the cluster's definition says about authentication. */
  readonly requiresAccess?: true;
  /**
   * Describes the replication; required for a service without a leader. Clients then write every key once and never call `cas`, and an
   * operation must be `failed` only if too few replicas were up.
   */
  readonly replicas?: Replicas;
  /** Omit if the service has no generator. `rehearse --load heavy` is then refused. */
  readonly heavyLoad?: HeavyLoad;
  /**
   * The `--prefix` with which `access issue` grants the keys of `target`. Omit if an application's default access is enough, such as its
   * own database.
   */
  readonly accessPrefix?: string;
  /** Creates a client of one member. All its keys begin with `rehearsal/`. */
  readonly target: (node: string, connection: WorkloadConnection) => KvTarget;
  /**
   * Creates what an application needs before its first write, such as a table, with nothing but its own credentials. It must be
   * idempotent. Omit if nothing is needed.
   */
  readonly setUp?: (connection: WorkloadConnection) => Promise<void>;
  /**
   * Starts or restarts the agent through which applications reach the cluster, from the files of `access issue`, and returns a client of
   * it. Omit if applications connect to the members.
   */
  readonly startAgent?: (
    machine: ApplicationMachine,
    credentials: ClientCredentials,
  ) => Promise<Pick<KvTarget, 'close' | 'delete' | 'put'>>;
  readonly quorumProbe: (node: string, connection: ClusterConnection) => QuorumProbe;
  /** Queries a member's id and version. Rejects if the member does not respond. */
  readonly identify: (
    node: string,
    connection: ClusterConnection,
    limits: RequestLimits,
  ) => Promise<MemberIdentity>;
}

/** The clients with which `--verify-writes` writes to an adopted cluster. */
export interface AdoptedWorkload {
  /** If false, `cas` is never called. */
  readonly hasCompareAndSet: boolean;
  /** Creates a client of one member, with the operator's credentials. It must keep no connection that needs closing. */
  readonly target: (node: string, connection: ClusterConnection) => KvTarget;
}

/** How often a rehearsal samples each member, and the deadline of one sample (ms). */
export interface Sampling {
  readonly everyMs: number;
  readonly deadlineMs: number;
}

/** The programs that a rehearsal runs on its clients' machine, as an application. Each is the text of a script. */
export interface WorkloadScripts {
  /** Stores each key on its standard input, and prints `ok KEY` once the service has acknowledged it. */
  readonly write: string;
  /** Removes each key on its standard input, and prints `ok KEY` once the service has acknowledged that. Omit if keys cannot be removed. */
  readonly delete?: string;
  /** Prints the stored keys, one on each line. */
  readonly list: string;
  /** Makes 100 small writes for each number on its standard input, and then prints `ok NUMBER`. Omit if the service has no heavy load. */
  readonly load?: string;
  /** Whether `list` prints the keys of the cluster, or one member's own copy. */
  readonly listFrom: 'cluster' | 'member';
  /** The port that applications connect to. */
  readonly port: number;
}

/** The capability to be rehearsed, for a service whose clients are programs of its own. */
export interface ScriptedWorkload extends Pick<Workload, 'bakes' | 'maxOutageMs' | 'quorumProbe'> {
  /** Omit if the service has none. Its rehearsals then cannot check for lost writes, and never pass. */
  readonly scripts?: WorkloadScripts;
  readonly sampling: Sampling;
  /** Queries a member's version and id, which is null if it has none. Rejects if the member does not respond. */
  readonly identify: (
    node: string,
    connection: ClusterConnection,
    limits: RequestLimits,
  ) => Promise<{ readonly nodeId: string | null; readonly version: string }>;
}
