import { processFrontend } from '@moult/cli/internal/output';
import type { ClusterDescription } from '@moult/cluster-stack/internal';
import {
  type ClusterSession,
  commandHints,
  type Config,
  createCommand,
  neverInterrupted,
  openThrowaway,
  readStackDescription,
} from '@moult/operator/internal';
import {
  executeOnRelease,
  processClock,
  readRun,
  type RehearsalCloud,
  type RehearsedService,
} from '@moult/rehearsal';
import { type Entry, errorMessage } from '@moult/rolling-upgrade/internal';

/** The service to measure, and the local cloud to measure it on. */
export interface ClusterParts {
  readonly place: RehearsalCloud;
  readonly service: RehearsedService;
  readonly region: string;
  readonly folder: string;
  readonly say: (line: string) => void;
}

/** A cluster of a service's older release. Disposal removes it. */
export interface BenchmarkCluster extends AsyncDisposable {
  readonly session: ClusterSession;
  readonly description: ClusterDescription;
  readonly privateKey: string;
  /** The duration of `create` (ms). */
  readonly createMs: number;
}

/** Lifetime of the benchmark's environment (ms). If the benchmark is killed, `sweep` may delete the environment after this time. */
const lifeMs = 2 * 3_600_000;

/** Creates a cluster in a temporary environment. The release's image must exist. */
export async function createBenchmarkCluster(parts: ClusterParts, config: Config): Promise<BenchmarkCluster> {
  const { place, service, folder, say } = parts;
  const throwaway = await openThrowaway(
    {
      frontend: processFrontend(),
      config,
      release: service.from,
      cloud: place.access,
      environment: process.env,
      say,
      interrupts: neverInterrupted(),
      home: folder,
      hints: commandHints(service.from.name, 'upgrade', 'nx'),
    },
    lifeMs,
  );
  // Resources are deleted by tag, because `terraform destroy` takes twenty seconds. A failure must not hide the measurement or its error.
  const remove = (): Promise<void> =>
    throwaway.remove('by-tags').catch((error: unknown) => say(errorMessage(error)));
  try {
    const { session, login } = throwaway;
    const from = processClock.now();
    await executeOnRelease(createCommand, {}, session);
    const createMs = processClock.now() - from;
    const description = await readStackDescription(place.clients.s3, {
      bucket: session.stateBucket,
      environment: session.config.environment,
      cluster: session.release.service.name,
    });
    return { session, description, privateKey: login.privateKey, createMs, [Symbol.asyncDispose]: remove };
  } catch (error) {
    await remove();
    throw error;
  }
}

/** Reads the journal entries of the last run. */
export async function readEntries(session: ClusterSession): Promise<readonly Entry[]> {
  return (await readRun(session))?.entries ?? [];
}
