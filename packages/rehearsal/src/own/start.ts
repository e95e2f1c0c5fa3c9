import { listServices } from '@moult/cli/internal';
import {
  type ClusterSession,
  type ClusterSource,
  type CopySource,
  type DefinedCluster,
  resolveDefinedCluster,
  loadClusters,
  readCopySource,
  readRunningSource,
  sources,
} from '@moult/operator/internal';
import { locateByDefinition, withProvisioned } from '@moult/operator/internal/cluster';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import { CommandFailed } from '@moult/service';
import { processFrontend } from '@moult/cli/internal/output';
import { exportRevision, findRevision, hasFile, type Revision } from './revision.js';

const configFile = 'moult.config.ts';

/** The definition that a rehearsal starts from. */
export interface Start {
  readonly source: ClusterSource;
  /** Completes the sentence "The rehearsal starts from …". */
  readonly origin: string;
  /** The Git commit that the definition was read from, if any. */
  readonly commit?: string;
  /** Whether an environment runs this definition. */
  readonly isRunning?: boolean;
}

/**
 * Chooses the definition that a rehearsal starts from: the one at the Git revision `from`, else the one that the environment runs, else the
 * one in the last commit. If the environment has no instances or there is no such commit, it uses the working tree's definition.
 * @throws {CommandFailed}
 */
export async function chooseStart(
  cluster: DefinedCluster,
  from: string | undefined,
  readRunning: typeof readRunningDefinition = readRunningDefinition,
): Promise<Start> {
  const { environment, invocation, definition } = cluster;
  const same = (because: string): Start => ({ source: cluster, origin: `the same definition (${because})` });
  if (from === undefined && environment !== null) {
    const source = await readRunning(cluster);
    return source === null
      ? same(`${environment} has no instances`)
      : { source, isRunning: true, origin: `the definition that ${environment} runs` };
  }
  const revision = await findRevision(invocation.folder, from ?? 'HEAD');
  if (revision === null) {
    if (from === undefined) return same('this folder has no git commit');
    throw invalidInput(
      `--from: ${JSON.stringify(from)} is not a commit in the git repository of this folder.`,
    );
  }
  const commit = revision.commit.slice(0, 12);
  const source = await loadSourceAt(revision, cluster).catch((error: unknown) => {
    const reasons = error instanceof CommandFailed ? error.reasons : 'invalid-input';
    const remedy = `This is the definition at the commit ${commit}. Choose another start with --from REVISION.`;
    throw CommandFailed.of(reasons, 1, [errorMessage(error), remedy]);
  });
  if (source !== null) return { source, commit, origin: `${from ?? 'the last commit'} (${commit})` };
  if (from === undefined) return same(`the last commit does not define ${definition.name}`);
  const what = environment === null ? definition.name : `${definition.name} in ${environment}`;
  throw invalidInput(`--from: ${from} does not define ${what}. Choose a revision whose ${configFile} does.`);
}

/** Loads the cluster's definition at a Git revision. Null if that revision lacks `moult.config.ts`, the cluster or its environment. */
async function loadSourceAt(
  revision: Revision,
  { invocation, definition, environment }: DefinedCluster,
): Promise<ClusterSource | null> {
  if (!(await hasFile(revision, configFile))) return null;
  await using exported = await exportRevision(revision);
  const { folder } = exported;
  const written = (await loadClusters(folder)).find(({ name }) => name === definition.name);
  if (written === undefined) return null;
  if (environment !== null && !Object.hasOwn(written.environments, environment)) return null;
  // The revision's own description has the recipe of the old image.
  return await resolveDefinedCluster(
    { ...invocation, folder, services: listServices(folder) },
    written,
    environment,
  );
}

function readRunningDefinition(cluster: DefinedCluster): Promise<ClusterSource | null> {
  return readEnvironment(cluster, readRunningSource);
}

/**
 * Reads the backup and the images for `--data-from`.
 * @throws {CommandFailed}
 */
export function loadCopySource(cluster: DefinedCluster): Promise<CopySource> {
  return readEnvironment(cluster, (session) => readCopySource(cluster, session));
}

/** Opens the real environment, runs `read` on it, and closes the connection again before the rehearsal's cloud starts. */
function readEnvironment<Value>(
  cluster: DefinedCluster,
  read: (session: ClusterSession) => Promise<Value>,
): Promise<Value> {
  // Supplies a placeholder key pair name: a session requires one, but reading the state opens no SSH connection.
  const environment = { [sources.keyPair.variable]: 'unused', ...cluster.invocation.environment };
  const reader = { ...cluster, invocation: { ...cluster.invocation, environment } };
  const located = locateByDefinition(reader);
  if (located.kind !== 'provisioned') throw new Error(`${cluster.definition.name} is adopted.`);
  return withProvisioned(located, { frontend: processFrontend() }, read);
}

function invalidInput(sentence: string): CommandFailed {
  return CommandFailed.of('invalid-input', 1, sentence);
}
