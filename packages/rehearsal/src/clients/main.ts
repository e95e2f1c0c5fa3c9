import { writeFileSync } from 'node:fs';
import { setPriority } from 'node:os';
import { defaultTraffic, processClock } from '@moult/operator/internal/traffic';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import type { ServiceDefinition } from '@moult/service';
import { type HostOrder, HostWatch } from '../host/host-watch.js';
import { nothingMeasured } from '../host/waits.js';
import { loadWorkload } from '../service/rehearsals.js';
import { defaultSampling, Sampler } from '../traffic/sampler.js';
import { LiveWatch } from '../watch/live-status.js';
import { beginKeyValueTraffic, beginScriptedTraffic } from './begin-traffic.js';
import { withApplication } from './clients-machine.js';
import type { ClientsOrder, FromClients, ToClients } from './messages.js';
import { openRoute } from './open-route.js';

/** Interval between status messages (ms), for the display and for callers that wait for a member to return. */
const pulseMs = 100;

/**
 * The scheduling priority of this process, as a nice(2) value. It is raised because the clients simulate remote machines, which load on
 * this host would not delay.
 */
const priority = -10;

// Exit when the parent process disconnects, either because it has read the result or because it died.
process.once('disconnect', () => process.exit());
process.on('message', (message: ToClients) => {
  if (message.kind === 'begin') begin(message.order).catch(exitWithError);
});

/** Runs the client traffic and the health polling of the members until the parent process sends the stop message. */
async function begin(order: ClientsOrder): Promise<void> {
  const { route, longestMs = defaultTraffic.longestMs } = order;
  raisePriority();
  const { service, workload } = await loadWorkload(route);
  await using cluster = openRoute(route, service);
  const reach = withApplication(cluster.reach, route);
  const live = new LiveWatch(processClock);
  let inPlace = reach.nodes;
  const probes = reach.nodes.map((node) => live.observeSamples(workload.quorumProbe(node, reach)));
  const inputs = { order, reach, probes, live, inPlace: () => inPlace };
  const traffic =
    'target' in workload
      ? await beginKeyValueTraffic(workload, inputs)
      : await beginScriptedTraffic(workload, inputs).catch(reportWorkloadFailure);
  if (traffic === undefined) return;
  const sampler = new Sampler(probes, processClock, {
    ...defaultSampling,
    ...service.scriptedWorkload?.sampling,
    mostSamples: (longestMs / defaultTraffic.longestMs) * defaultSampling.mostSamples,
  });
  const host =
    order.host === null ? null : new HostWatch(withServerProcess(order.host, service), processClock);
  const beat = setInterval(() => tell({ kind: 'pulse', live: live.seen() }), pulseMs);
  tell({ kind: 'begun' });
  await listenUntilStopped((message) => {
    if (message.kind === 'in-place') inPlace = message.nodes;
    if (message.kind === 'machines' && host !== null) host.machines = message.containers;
  });
  clearInterval(beat);
  const [record, samples, seen] = await Promise.all([traffic.stop(), sampler.stop(), host?.stop()]);
  tell({ kind: 'ended', watched: { record, samples, host: seen ?? nothingMeasured } });
}

function reportWorkloadFailure(error: unknown): undefined {
  tell({ kind: 'workload-failed', because: errorMessage(error) });
}

/** Also measures the CPU waits of a described service's server, whose process need not have the service's name. */
function withServerProcess(host: HostOrder, { scriptedWorkload, adoption }: ServiceDefinition): HostOrder {
  if (scriptedWorkload === undefined || adoption === undefined) return host;
  return { ...host, programs: [...host.programs, adoption.server.process] };
}

/**
 * Raises this process's scheduling priority, and ignores the error if that is not permitted. It also raises the autogroup's priority,
 * because Linux may schedule by session (sched(7), "The autogroup feature").
 */
function raisePriority(): void {
  const ways = [() => setPriority(priority), () => writeFileSync('/proc/self/autogroup', String(priority))];
  for (const way of ways) {
    try {
      way();
    } catch {
      continue;
    }
  }
}

function exitWithError(error: unknown): void {
  process.stderr.write(`${errorMessage(error)}\n`);
  process.exit(1);
}

/** Passes each message to `hear`, and resolves at the stop message. */
function listenUntilStopped(hear: (message: ToClients) => void): Promise<void> {
  return new Promise((resolve) => {
    process.on('message', (message: ToClients) => {
      if (message.kind === 'stop') resolve();
      else hear(message);
    });
  });
}

function tell(message: FromClients): void {
  process.send?.(message);
}
