import { join } from 'node:path';
import {
  type ClusterSession,
  commandHints,
  type Config,
  create,
  neverInterrupted,
  openThrowaway,
  readStackDescription,
  removeEnvironment,
  type Throwaway,
  upgradeWithBackup,
} from '@moult/operator/internal';
import { type Entry, errorMessage } from '@moult/rolling-upgrade/internal';
import {
  absencesOf,
  longestObservable,
  observableGaps,
  processClock,
  readRun,
  type RehearsalCloud,
  type RehearsedService,
  Sampler,
  shortBakes,
  watchCluster,
  openTargets,
} from '@moult/rehearsal';
import { writeSteadily } from './steady-writes.js';
import { onAnyMachine } from './any-machine.js';
import { prepareByHand } from './by-hand.js';
import { prepare2016 } from './procedure-2016.js';
import type { Measurement, ProcedureName } from './rows.js';
import { splitOf } from './split.js';
import { outOf, turnLines, turnOf } from './turn.js';
import { processFrontend } from '@moult/cli/internal/output';

/** The inputs for measuring one rolling upgrade. */
export interface MeasureParts {
  readonly place: RehearsalCloud;
  readonly service: RehearsedService;
  readonly latency: string;
  readonly region: string;
  readonly folder: string;
  /** Id of the image that is rolled out. */
  readonly image: string;
  readonly say: (line: string) => void;
}

/** Lifetime of the benchmark's environment (ms). If the benchmark is killed, `sweep` may delete the environment after this time. */
const lifeMs = 2 * 3_600_000;

/** Creates a three-node cluster, replaces every node with one procedure while sampling the members, and removes the cluster. */
export async function measure(
  procedure: Exclude<ProcedureName, 'replace-root-volume'>,
  parts: MeasureParts,
): Promise<Measurement> {
  const { place, service, region, folder, say } = parts;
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
  const throwaway = await openThrowaway(
    {
      frontend: processFrontend(),
      config,
      release: service.from,
      cloud: place.access,
      environment: process.env,
      say,
      interrupts: neverInterrupted(),
      home: join(folder, 'work'),
      hints: commandHints(service.from.name, 'upgrade', 'nx'),
    },
    lifeMs,
  );
  try {
    return await inEnvironment(procedure, parts, throwaway);
  } catch (error) {
    // Report the error now, so that a failure during cleanup cannot hide it.
    say(`${procedure} failed: ${errorMessage(error)}`);
    throw error;
  } finally {
    await removeByTags(throwaway).catch((error: unknown) => say(errorMessage(error)));
    await throwaway.remove();
  }
}

/** Deletes the resources by tag, because `terraform destroy` takes twenty seconds and is not measured. */
function removeByTags({ session }: Throwaway): Promise<void> {
  const { clients, stateBucket, say, config, interrupts } = session;
  const { environment } = config;
  return removeEnvironment({
    environment,
    cluster: null,
    clients,
    stateBucket,
    say,
    signal: interrupts.second,
  });
}

async function inEnvironment(
  procedure: Parameters<typeof measure>[0],
  parts: MeasureParts,
  { session, login }: Throwaway,
): Promise<Measurement> {
  const begun = processClock.now();
  await create(session);
  const createMs = processClock.now() - begun;
  const created = splitOf(await entriesOf(session));
  const ofRoll = created === null ? 0 : created.bootMs + created.stateMs + created.serviceMs + created.ownMs;
  parts.say(`created: ${JSON.stringify({ createMs, restMs: createMs - ofRoll, ...created })}`);
  const description = await readStackDescription(parts.place.clients.s3, {
    bucket: session.stateBucket,
    environment: session.config.environment,
    cluster: session.release.service.name,
  });
  await using cluster = await watchCluster(session, description);
  const { privateKey } = login;
  await using reach = await onAnyMachine({ session, description, reach: cluster.reach, privateKey });
  const { service, image } = parts;
  const plain = { session, description, service, reach, privateKey, image };
  const isOurs = procedure === 'swap' || procedure === 'replace';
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
  const entries = isOurs ? await entriesOf(session) : [];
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
    outMs,
    writeGapMs: longestObservable(observableGaps(writes)),
  };
}

/** The journal entries of the last run. */
async function entriesOf(session: ClusterSession): Promise<readonly Entry[]> {
  return (await readRun(session))?.entries ?? [];
}

/** Upgrades the cluster with Moult. Returns null instead of each node's replacement time, because the journal records those times. */
async function rollOut(session: ClusterSession): Promise<null> {
  await upgradeWithBackup(session);
  return null;
}
