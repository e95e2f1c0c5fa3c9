import { type ClusterSession, type Config, upgradeCommand } from '@moult/operator/internal';
import {
  absencesOf,
  executeOnRelease,
  longestObservable,
  observableGaps,
  processClock,
  Sampler,
  shortBakes,
  watchCluster,
  openTargets,
} from '@moult/rehearsal';
import { writeSteadily } from './steady-writes.js';
import { onAnyMachine } from './any-machine.js';
import {
  type BenchmarkCluster,
  type ClusterParts,
  createBenchmarkCluster,
  readEntries,
} from './benchmark-cluster.js';
import { prepareByHand } from './by-hand.js';
import { prepare2016 } from './procedure-2016.js';
import type { Measurement, ProcedureName } from './rows.js';
import { splitOf } from './split.js';
import { outOf, turnLines, turnOf } from './turn.js';

/** The inputs for measuring one rolling upgrade. */
export interface MeasureParts extends ClusterParts {
  readonly latency: string;
  /** Id of the image that is rolled out. */
  readonly image: string;
}

/** The bake times of the three nodes (ms). */
const bakesMs = shortBakes.canaryBakeMs + 2 * shortBakes.bakeMs;

/** Creates a three-node cluster, replaces every node with one procedure while sampling the members, and removes the cluster. */
export async function measure(
  procedure: Exclude<ProcedureName, 'replace-root-volume'>,
  parts: MeasureParts,
): Promise<Measurement> {
  const { region, say } = parts;
  const config: Config = {
    environment: 'throwaway',
    keyPair: 'throwaway',
    cloud: 'local',
    region,
    nodes: 3,
    strategy: procedure === 'replace' ? 'replace' : 'swap',
    instanceType: 't3.small',
    dataVolumeGiB: 1,
    settings: { ...shortBakes },
  };
  await using cluster = await createBenchmarkCluster(parts, config);
  const { createMs, session } = cluster;
  const created = splitOf(await readEntries(session));
  const ofRoll = created === null ? 0 : created.bootMs + created.stateMs + created.serviceMs + created.ownMs;
  say(`created: ${JSON.stringify({ createMs, restMs: createMs - ofRoll, ...created })}`);
  return await measureRoll(procedure, parts, cluster);
}

async function measureRoll(
  procedure: Parameters<typeof measure>[0],
  parts: MeasureParts,
  { session, description, privateKey }: BenchmarkCluster,
): Promise<Measurement> {
  await using cluster = await watchCluster(session, description);
  await using reach = await onAnyMachine({ session, description, reach: cluster.reach, privateKey });
  const { service, image } = parts;
  const plain = { session, description, service, reach, privateKey, image };
  const isOurs = procedure === 'swap' || procedure === 'replace';
  const preparedFrom = processClock.now();
  const roll = isOurs
    ? () => rollOut({ ...session, release: service.to })
    : await (procedure === 'by-hand' ? prepareByHand(plain) : prepare2016(plain));
  const targets = openTargets({ service, reach: cluster.reach });
  const traffic = writeSteadily(targets);
  const sampler = new Sampler(
    reach.nodes.map((node) => service.quorumProbe(node, reach)),
    processClock,
  );
  const from = processClock.now();
  let samples;
  let writes;
  let turns;
  try {
    turns = await roll();
  } finally {
    [samples, writes] = await Promise.all([sampler.stop(), traffic.stop()]);
  }
  const to = processClock.now();
  const entries = isOurs ? await readEntries(session) : [];
  if (isOurs)
    parts.say(`timing of the last node in the rolling upgrade: ${JSON.stringify(splitOf(entries))}`);
  for (const line of reach.nodes.flatMap((node) => turnLines(entries, node))) parts.say(line);
  const outs = reach.nodes.map((node) =>
    outOf(absencesOf(samples, node, { from, to }), turns?.get(node) ?? turnOf(entries, node) ?? { from, to }),
  );
  parts.say(
    `unreachable outside their replacements: ${JSON.stringify(outs.map(({ elsewhereMs }) => elsewhereMs))}`,
  );
  const outMs = outs.map(({ inTurnMs }) => inTurnMs);
  return {
    procedure,
    latency: parts.latency,
    wallMs: to - from,
    workMs: procedure === 'by-hand' ? to - preparedFrom : to - from - (isOurs ? bakesMs : 0),
    outMs,
    writeGapMs: longestObservable(observableGaps(writes)),
  };
}

/** Upgrades the cluster with Moult. Returns null instead of each node's replacement time, because the journal records those times. */
async function rollOut(session: ClusterSession): Promise<null> {
  await executeOnRelease(upgradeCommand, {}, session);
  return null;
}
