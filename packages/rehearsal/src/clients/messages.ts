import type { CloudAccess, ClusterTarget, SshRouteRequest } from '@moult/operator/internal';
import type { TrafficRecord } from '@moult/operator/internal/traffic';
import type { ObservedLoad } from '@moult/report/internal';
import type { HostOrder } from '../host/host-watch.js';
import type { HostLoad } from '../host/waits.js';
import type { DescriptionSource } from '../service/load-service.js';
import type { QuorumSample } from '../traffic/sampler.js';
import type { Application } from './clients-machine.js';
import type { LiveStatus } from '../watch/live-status.js';

/** What the clients' process recorded: its reads and writes, the health polls of the members, and the host's load. */
export interface ClientsResult {
  readonly record: TrafficRecord;
  readonly samples: readonly QuorumSample[];
  readonly host: HostLoad;
}

/** The serialisable part of a cluster target, for the clients' process. */
export interface ClusterRoute extends Omit<ClusterTarget, 'clients' | 'login' | 'reachedAt' | 'service'> {
  readonly asked: SshRouteRequest;
  /** Name of the service. */
  readonly service: string;
  /** The name of the built-in rehearsal, as given to `--service`; null for a cluster from `moult.config.ts`. */
  readonly listedAs: string | null;
  readonly described?: DescriptionSource | undefined;
  /** The instance and credentials of the clients; null if they connect with the operator's credentials. */
  readonly application: Application | null;
  readonly client: CloudAccess['client'];
  /** The account that must own the state bucket, from which the process reads the pinned host keys. */
  readonly stateBucketOwner?: string | undefined;
}

/** The instructions that a rehearsal sends to the child process that generates client traffic. */
export interface ClientsOrder {
  readonly route: ClusterRoute;
  readonly seed: number;
  /** The prefix of all keys that the clients write. No key with this prefix exists at the start. */
  readonly prefix: string;
  /** How long the clients and the sampler run at most (ms). Omit for their defaults. */
  readonly longestMs?: number;
  /** The settings for measuring the host's load; null if it is not measured. */
  readonly host: HostOrder | null;
}

/** The instructions for the child process that generates the heavy load. */
export interface LoadOrder {
  readonly route: ClusterRoute;
  readonly cloud: 'aws' | 'local';
}

/** Messages to the process of the clients, or to that of the heavy load. */
export type ToClients =
  | { readonly kind: 'begin'; readonly order: ClientsOrder }
  | { readonly kind: 'begin-load'; readonly order: LoadOrder }
  | { readonly kind: 'in-place'; readonly nodes: readonly string[] }
  /** Maps container ids to nodes. */
  | { readonly kind: 'machines'; readonly containers: ReadonlyMap<string, string> }
  | { readonly kind: 'stop' };

/** Messages from the process of the clients, or from that of the heavy load. */
export type FromClients =
  | { readonly kind: 'begun' }
  /** A workload of scripts or a heavy load could not begin. */
  | { readonly kind: 'workload-failed'; readonly because: string }
  | { readonly kind: 'pulse'; readonly live: LiveStatus }
  | { readonly kind: 'load-ended'; readonly load: ObservedLoad }
  | { readonly kind: 'ended'; readonly watched: ClientsResult };
