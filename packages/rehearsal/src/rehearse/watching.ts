import { addAbortListener } from 'node:events';
import { statfsSync } from 'node:fs';
import { dirname } from 'node:path';
import type { LocalCloud } from '@moult/local-cloud';
import { processClock } from '@moult/operator/internal/traffic';
import type { Evidence } from '../checks/evidence.js';
import type { ClientsOrder, ClusterRoute } from '../clients/messages.js';
import { beginLoad, type ClientsProcess, startClients } from '../clients/start-clients.js';
import type { HostOrder } from '../host/host-watch.js';
import { followMachines } from '../host/machines.js';
import { guardDisk } from '../load/guard-disk.js';
import type { Voters } from '../scenario/scenario.js';
import type { Now } from '../show/show.js';
import { statusLines, votersBy } from './pulse-words.js';
import type { LiveStatus } from '../watch/live-status.js';
import type { RunWatch } from '../watch/run-watch.js';

/** The running clients and quorum sampler. Disposal kills them and discards their results. */
export interface Watching extends Disposable {
  /** The current status, for the terminal. */
  readonly now: Now;
  readonly voters: Voters;
  readonly live: () => LiveStatus;
  stop(): Promise<Pick<Evidence, 'load' | 'watched'>>;
}

/** The inputs for starting the clients. */
export interface WatchingParts {
  readonly watch: RunWatch;
  readonly traffic: Pick<ClientsOrder, 'longestMs' | 'prefix' | 'seed'>;
  readonly clients: ClientsProcess;
  /** The process of the heavy load. Omit for a rehearsal without one. */
  readonly load?: ClientsProcess | undefined;
  /** The local cloud; null on AWS, where the load of the members' hosts cannot be measured. */
  readonly local: LocalCloud | null;
  /** The interval between samples (ms), if it is not the default. */
  readonly everyMs?: number | undefined;
  /** Ends the wait for the clients. */
  readonly signal: AbortSignal;
}

/** Starts the heavy load and the clients, tells them which nodes are being replaced, and starts sampling the members and the host. */
export async function startWatching(
  route: ClusterRoute,
  { watch, traffic, clients, load, local, everyMs, signal }: WatchingParts,
): Promise<Watching> {
  const nodes = route.description.nodes.map(({ name }) => name);
  const kill = (): void => {
    clients[Symbol.dispose]();
    load?.[Symbol.dispose]();
  };
  using _ = addAbortListener(signal, kill);
  const cloud = local === null ? 'aws' : 'local';
  const loading =
    load && guardDisk(await beginLoad({ route, cloud }, load), () => readFreeBytes(local), processClock);
  const sent = await startClients({ route, ...traffic, host: hostOrder(route, local) }, clients);
  const machines = local === null ? null : followMachines(local, route.description, sent.machines);
  watch.onReplaced = (replaced) => sent.inPlace(nodes.filter((node) => !replaced.has(node)));
  return {
    voters: votersBy(sent.live, () => processClock.now(), everyMs),
    live: sent.live,
    now: { lines: () => statusLines(sent.live(), nodes, watch.replaced) },
    stop: async () => {
      const [watched, reached] = await Promise.all([sent.stop(), loading?.stop()]);
      return { watched, load: reached };
    },
    [Symbol.dispose]: () => {
      watch.onReplaced = () => undefined;
      machines?.[Symbol.dispose]();
      loading?.[Symbol.dispose]();
      kill();
    },
  };
}

/** The free space beside the local cloud's volumes. On AWS, the load writes nothing to this host. */
function readFreeBytes(local: LocalCloud | null): number {
  if (local === null) return Infinity;
  const { bavail, bsize } = statfsSync(dirname(local.callLogPath));
  return bavail * bsize;
}

/**
 * Selects the processes whose CPU waits are measured: the service and the SSH daemon, since a response passes through both. Newer OpenSSH
 * versions run sessions as `sshd-session`.
 */
function hostOrder({ service }: ClusterRoute, local: LocalCloud | null): HostOrder {
  return {
    engine: process.pid,
    programs: [service, 'sshd', 'sshd-session'],
    // The local cloud stores its volumes beside its call log.
    disk: local === null ? null : dirname(local.callLogPath),
  };
}
