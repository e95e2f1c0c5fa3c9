import type { CloudAccess, ClusterTarget, SshRouteRequest } from '@moult/cli';
import type { HostOrder } from '../host/host-watch.js';
import type { HostSeen } from '../host/waits.js';
import type { QuorumSample } from '../traffic/sampler.js';
import type { TrafficRecord } from '../traffic/traffic.js';
import type { Application } from './clients-machine.js';
import type { LiveStatus } from '../watch/live-status.js';

/** Everything clients did and members said meanwhile, and how busy the host was. */
export interface ClientsResult {
  readonly record: TrafficRecord;
  readonly samples: readonly QuorumSample[];
  readonly host: HostSeen;
}

/** How the clients' process finds a cluster: what the engine knows of it, without what only one process can hold. */
export interface ClusterRoute extends Omit<ClusterTarget, 'clients' | 'login' | 'reachedAt' | 'service'> {
  readonly asked: SshRouteRequest;
  /** Name of the service. */
  readonly service: string;
  /** The name of the rehearsal. */
  readonly listedAs: string;
  /** Null if clients connect as the operator. */
  readonly application: Application | null;
  readonly client: CloudAccess['client'];
}

/** What clients are to do. */
export interface ClientsOrder {
  readonly way: ClusterRoute;
  readonly seed: number;
  /** Below it all keys lie, absent when the clients begin. */
  readonly prefix: string;
  /** Null if the host's load is not measured. */
  readonly host: HostOrder | null;
}

/** What the clients' process is told. */
export type ToClients =
  | { readonly kind: 'begin'; readonly order: ClientsOrder }
  | { readonly kind: 'in-place'; readonly nodes: readonly string[] }
  /** Which node's machine a container is, by its id. */
  | { readonly kind: 'machines'; readonly containers: ReadonlyMap<string, string> }
  | { readonly kind: 'stop' };

/** What it says. */
export type FromClients =
  | { readonly kind: 'begun' }
  | { readonly kind: 'pulse'; readonly live: LiveStatus }
  | { readonly kind: 'ended'; readonly watched: ClientsResult };
