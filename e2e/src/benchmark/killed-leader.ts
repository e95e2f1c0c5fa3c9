import { setTimeout as sleep } from 'node:timers/promises';
import type { LocalCloud } from '@moult/local-cloud';
import { type ClusterSession, upgradeCommand } from '@moult/operator/internal';
import { secondsText } from '@moult/rolling-upgrade/internal';
import {
  configOf,
  executeOnRelease,
  longestObservable,
  observableGaps,
  processClock,
  RunWatch,
  startClients,
  type TrafficRecord,
  type WatchedCluster,
  watchWithClients,
} from '@moult/rehearsal';
import { type ClusterParts, createBenchmarkCluster } from './benchmark-cluster.js';
import { provideBothImages } from './image-provider.js';
import { findLeader } from './nodes.js';

/** The cluster to measure, and the seed of its clients. */
export interface KilledLeaderOptions extends ClusterParts {
  readonly seed: number;
}

/** The longest write pause (ms) during an upgrade and after the leader is killed, measured with the same clients on the same cluster. */
export interface WritePauses {
  readonly upgradeMs: number;
  readonly killedLeaderMs: number;
}

/** Clients write for this long before the kill (ms). */
const beforeMs = 3_000;

/** Clients write for this long after the kill: five times the slowest election seen on a busy host (ms). */
const afterMs = 10_000;

/**
 * Creates a cluster of three, upgrades it under a rehearsal's traffic, kills its leader under the same traffic, and removes it.
 * Rejects if a command fails or the cluster does not fail over.
 */
export async function compareWithKilledLeader(options: KilledLeaderOptions): Promise<WritePauses> {
  const { place, service, region } = options;
  if (place.local === null)
    throw new Error('this benchmark kills the leader, so it runs only on the local cloud');
  await provideBothImages(place, service);
  const config = configOf({ cloud: 'local', region, nodes: 3, strategy: 'swap' }, {}, service);
  await using created = await createBenchmarkCluster(options, config);
  await using cluster = await watchWithClients(created.session, created.description, service);
  const upgradeMs = await measureUpgrade(options, created.session, cluster);
  return { upgradeMs, killedLeaderMs: await measureKill(options, place.local, cluster) };
}

/** Formats the write pause of an upgrade, that of a killed leader, and their ratio as a Markdown table. Pure. */
export function pauseTable(service: string, { upgradeMs, killedLeaderMs }: WritePauses): readonly string[] {
  const share = `${((100 * upgradeMs) / killedLeaderMs).toFixed(0)} %`;
  return [
    '| service | longest write pause in an upgrade | write pause after killing the leader | ratio of the two |',
    '| --- | --- | --- | --- |',
    `| ${service} | ${secondsText(upgradeMs)} | ${secondsText(killedLeaderMs)} | ${share} |`,
  ];
}

/**
 * The longest write pause after the kill. Stalls of the clients are excluded, because they would flatter the upgrade in the comparison.
 * Throws an Error if no write was acknowledged after the kill. Pure.
 */
export function costOfKill(record: TrafficRecord, killedAt: number): number {
  const after = observableGaps(record).filter(({ to }) => to > killedAt);
  // Drop the last gap between acknowledged writes, because it ends when the traffic stops and so is not a complete write pause.
  const ended = after.slice(0, -1);
  if (ended.length === 0) throw new Error('no write was acknowledged after the leader was killed');
  return longestObservable(ended);
}

async function measureUpgrade(
  { service, seed }: KilledLeaderOptions,
  session: ClusterSession,
  { route, reach }: WatchedCluster,
): Promise<number> {
  using clients = await startClients({ route, seed, prefix: 'rehearsal/upgrade/', host: null });
  const watch = new RunWatch();
  watch.onReplaced = (replaced) => clients.inPlace(reach.nodes.filter((node) => !replaced.has(node)));
  await executeOnRelease(
    upgradeCommand,
    {},
    {
      ...session,
      release: service.to,
      onEvent: (event) => {
        if (event.kind === 'recorded') watch.see(event.entry);
      },
    },
  );
  const { record } = await clients.stop();
  // Skip the time before the first acknowledged write, because the clients are still connecting then.
  return longestObservable(observableGaps(record).slice(1));
}

/** Kills the leader's instance permanently, and returns the write pause (ms). */
async function measureKill(
  { service, seed }: KilledLeaderOptions,
  cloud: LocalCloud,
  { route, reach }: WatchedCluster,
): Promise<number> {
  const node = await findLeader(service, reach);
  const volume = route.description.nodes.find(({ name }) => name === node)?.volumeId ?? '';
  const machine = cloud.machines().find(({ volumes }) => volumes.includes(volume));
  if (machine === undefined) throw new Error(`no instance has the data volume of ${node}`);
  using clients = await startClients({ route, seed, prefix: 'rehearsal/killed/', host: null });
  await sleep(beforeMs);
  // Clients avoid a node that is being replaced. For a fair comparison, they are told to avoid the killed node too.
  clients.inPlace(reach.nodes.filter((name) => name !== node));
  const { instanceId } = machine;
  const killedAt = processClock.now();
  await cloud.machineFaults.inject({ kind: 'kill', name: 'killed-leader', instanceId });
  await sleep(service.takeoverMs ?? afterMs);
  const { record } = await clients.stop();
  return costOfKill(record, killedAt);
}
