import { setTimeout as sleep } from 'node:timers/promises';
import {
  defaultTraffic,
  processClock as clock,
  Traffic,
  type TrafficRecord,
} from '@moult/operator/internal/traffic';
import type { Answer, QuorumProbe, ScriptedWorkload, Workload, WorkloadConnection } from '@moult/service';
import type { LiveWatch } from '../watch/live-status.js';
import { createScriptRunner } from './create-script-runner.js';
import { ScriptWriter } from '../workload/script-writer.js';
import type { ClientsOrder } from './messages.js';

/** Timeout (ms) for connecting to every member of a cluster that was just verified. */
const connectMs = 20_000;

/** The delay (ms) between two attempts to connect. */
const retryMs = 100;

/** The inputs of the clients. */
export interface TrafficInputs {
  readonly order: ClientsOrder;
  readonly reach: WorkloadConnection;
  readonly probes: readonly QuorumProbe[];
  readonly live: LiveWatch;
  /** Returns the members that are not being replaced. */
  readonly inPlace: () => readonly string[];
}

/** The running clients. */
interface RunningTraffic {
  stop(): Promise<TrafficRecord>;
}

/** Starts the key-value clients. They connect before their schedule starts, so that connecting does not count as an outage. */
export async function beginKeyValueTraffic(
  workload: Workload,
  { order, reach, probes, live, inPlace }: TrafficInputs,
): Promise<RunningTraffic> {
  const { seed, prefix, longestMs = defaultTraffic.longestMs } = order;
  const targets = reach.nodes.map((node) => live.observeWrites(workload.target(node, reach)));
  const limit = AbortSignal.timeout(connectMs);
  await Promise.all([
    ...targets.map((target) =>
      retryUntilConnected(() => target.get(`${prefix}nothing`, 'own', limit), limit),
    ),
    connectProbes(probes, limit),
  ]);
  const settings = {
    ...defaultTraffic,
    seed,
    prefix,
    writesOnce: workload.replicas !== undefined,
    longestMs,
    mostOperations: (longestMs / defaultTraffic.longestMs) * defaultTraffic.mostOperations,
  };
  return new Traffic(settings, { clock, targets, inPlace });
}

/** Starts the script `workload.write`, if there is one, and waits for its first acknowledgement. Rejects if none comes. */
export async function beginScriptedTraffic(
  { scripts }: ScriptedWorkload,
  { order: { route, longestMs = defaultTraffic.longestMs }, probes, live }: TrafficInputs,
): Promise<RunningTraffic> {
  await connectProbes(probes, AbortSignal.timeout(connectMs));
  if (scripts === undefined) return beginNoTraffic();
  const runner = createScriptRunner(scripts, route);
  await runner.install();
  const { prefix } = runner.inputs;
  const writer = new ScriptWriter({
    runner,
    clock,
    prefix,
    longestMs,
    onAcknowledged: () => live.noteWrite(),
  });
  await writer.awaitFirstWrite();
  return writer;
}

function beginNoTraffic(): RunningTraffic {
  const from = clock.now();
  const { writeEveryMs: everyMs, minimumPerSecond } = defaultTraffic;
  return {
    stop: () => {
      const schedule = { from, to: clock.now(), everyMs, minimumPerSecond };
      return Promise.resolve({ schedule, operations: [], groups: new Map(), withheld: [] });
    },
  };
}

async function connectProbes(probes: readonly QuorumProbe[], limit: AbortSignal): Promise<void> {
  await Promise.all(probes.map((quorumProbe) => retryUntilConnected(() => quorumProbe.look(limit), limit)));
}

/** Retries, because a client's own timeout may be too short for the first connection on a busy host. */
async function retryUntilConnected(ask: () => Promise<Answer<unknown>>, limit: AbortSignal): Promise<void> {
  for (;;) {
    const answer = await ask();
    if (answer.kind === 'ok') return;
    if (limit.aborted) throw new Error(answer.because);
    await sleep(retryMs);
  }
}
