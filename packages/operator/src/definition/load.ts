import { CommandFailed } from '@moult/service';
import type { ClusterDefinition } from '../account/settings/define-cluster.js';
import { configFileName, importConfigFile } from '../account/settings/load.js';
import { invalidDefinition, problemsOf } from './problems.js';
import { definitionSchema } from './schema.js';
import { accessOptionKeys, isPlainObject, withoutUndefined } from './settings.js';

/**
 * Reads and validates the cluster definitions of a folder; empty if it has no configuration file or the file defines no cluster. The scope
 * `access` reads only the keys needed to reach a cluster, so that an unfinished edit of the others does not block a rollback.
 * @throws {CommandFailed} (1) with every mistake of the first invalid definition.
 */
export async function loadClusters(
  folder: string,
  scope: 'whole' | 'access' = 'whole',
): Promise<readonly ClusterDefinition[]> {
  const clusters = (await importConfigFile(folder)).clusters.map((written) =>
    checkDefinition(scope === 'whole' ? written : accessOnly(written)),
  );
  const twice = clusters.find(({ name }, at) => clusters.findIndex((one) => one.name === name) < at);
  if (twice === undefined) return clusters;
  throw invalidDefinition(twice.name, [{ key: 'name', message: 'two clusters have this name: rename one' }]);
}

/**
 * Validates and normalises one definition. Pure.
 * @throws {CommandFailed} (1) with every mistake.
 */
export function checkDefinition(written: ClusterDefinition): ClusterDefinition {
  const parsed = definitionSchema.safeParse(withoutUndefined(written));
  if (parsed.success) return parsed.data;
  const name: unknown = written.name;
  throw invalidDefinition(typeof name === 'string' ? name : '', problemsOf(parsed.error));
}

/** The parts of an unvalidated definition that locate its cluster. */
function accessOnly(written: ClusterDefinition): ClusterDefinition {
  const pick = (
    options: unknown,
    keys: readonly string[] = [...accessOptionKeys, 'adopted', 'requireRehearsal'],
  ): object => (isPlainObject(options) ? Object.fromEntries(keys.map((key) => [key, options[key]])) : {});
  const environments = Object.entries({ ...written.environments }).map(
    ([name, one]) => [name, pick(one)] as const,
  );
  const service = { ...pick(written.service, ['name']), version: '0.0' } as ClusterDefinition['service'];
  return { ...pick(written), name: written.name, service, environments: Object.fromEntries(environments) };
}

/** The cluster and environment that a command line selects. */
export interface Selection {
  /** The value of `--cluster`. */
  readonly cluster?: string | undefined;
  readonly environment?: string | undefined;
}

/**
 * The clusters that a command applies to: the named one, or else all that have the environment. Pure.
 * @throws {CommandFailed} (1) if there is none.
 */
export function selectClusters(
  all: readonly ClusterDefinition[],
  { cluster, environment }: Selection,
): readonly ClusterDefinition[] {
  if (all.length === 0) {
    const because = `This folder has no ${configFileName} that exports a result of defineCluster. If the file exists, write export default before defineCluster. Otherwise create it with moult init SERVICE.`;
    throw CommandFailed.of('invalid-definition', 1, because);
  }
  const named = all.filter(({ name }) => cluster === undefined || name === cluster);
  if (named.length === 0)
    throw invalidInput(`${configFileName} has no cluster ${cluster ?? ''}; it has ${namesOf(all)}.`);
  if (environment === undefined) return named;
  const found = named.filter(({ environments }) => Object.hasOwn(environments, environment));
  if (found.length > 0) return found;
  const known = new Set(named.flatMap(({ environments }) => Object.keys(environments)));
  throw invalidInput(
    `${configFileName} has no environment ${environment} for ${namesOf(named)}; it has ${[...known].join(', ')}.`,
  );
}

/**
 * Selects the single cluster for a command that makes changes. If the file defines several, `--cluster` is required even if only one has
 * the environment. Pure.
 * @throws {CommandFailed} (1)
 */
export function selectCluster(all: readonly ClusterDefinition[], selection: Selection): ClusterDefinition {
  const [only] = selectClusters(all, selection);
  if (only !== undefined && (all.length === 1 || selection.cluster !== undefined)) return only;
  throw invalidInput(
    `${configFileName} defines several clusters: add --cluster with one of ${namesOf(all)}.`,
  );
}

function namesOf(clusters: readonly ClusterDefinition[]): string {
  return clusters.map(({ name }) => name).join(', ');
}

function invalidInput(sentence: string): CommandFailed {
  return CommandFailed.ofInput(sentence);
}
