import { resolve } from 'node:path';
import { variable } from '@moult/aws/internal';
import type { StackExtras } from '@moult/cluster-stack/internal';
import type { ServiceImages } from '@moult/image-builder';
import { hasLeader } from '@moult/rolling-upgrade/internal';
import { CommandFailed, type ServiceDefinition } from '@moult/service';
import type { ServiceEntry } from '../adopted/cluster/services.js';
import { type Config, quorumSizeProblem } from '../account/settings/config.js';
import type { ClusterDefinition } from '../account/settings/define-cluster.js';
import { accessKeys, configFlags } from '../account/settings/flags.js';
import { configFileName } from '../account/settings/load.js';
import { mergeConfig } from '../account/settings/merge.js';
import { sources } from '../account/settings/sources.js';
import { findNameProblems, invalidDefinition } from '../definition/problems.js';
import { type ClusterTarget, resolveAccess, resolveCluster } from '../definition/resolve.js';
import type { ResolvedCluster } from '../definition/resolved.js';
import { accessSettings, settingsOf } from '../definition/settings.js';
import type { CommandHints } from '../messages/command-hints.js';
import { findNearest } from '../messages/nearest.js';
import { emptyObservation } from '../rollout/members.js';
import { findDatabaseProblems } from './cluster-settings.js';
import { type CommandLine, definedHints, adoptedHints } from './hints.js';
import { requestProblems, toImageRequest } from '../definition/image-definition.js';

/** The invocation of a command for clusters that are defined in `moult.config.ts`. */
export interface DefinedInvocation extends CommandLine {
  readonly services: readonly ServiceEntry[];
  /** The folder of the configuration file. */
  readonly folder: string;
}

/** One cluster of `moult.config.ts` in one environment, validated. It holds no data from AWS. */
export interface DefinedCluster extends ClusterTarget {
  readonly invocation: DefinedInvocation;
  readonly service: ServiceDefinition;
  /** The service's image recipe; null for an adopted cluster. */
  readonly images: ServiceImages | null;
  readonly hints: CommandHints;
  /** The root of Moult's local files. */
  readonly home: string;
  /** Set by a rehearsal, whose definition is derived from the user's. */
  readonly rehearsed?: {
    /** A suffix of the release name, so that every node is replaced even if the definition is unchanged. */
    readonly variant?: string;
    /** Cuts the cluster off from other networks, because it holds a copy of real data. */
    readonly isolation?: StackExtras['isolation'];
  };
}

/**
 * Applies an environment's overrides to a definition (none if `environment` is null), and validates the result against its service.
 * @throws {CommandFailed} (1) with every mistake.
 */
export async function resolveDefinedCluster(
  invocation: DefinedInvocation,
  written: ClusterDefinition,
  environment: string | null,
): Promise<DefinedCluster> {
  const { services, folder } = invocation;
  const target = await resolveCluster(written, environment, folder, async (definition) => {
    const images = await requireServiceEntry(services, definition).images?.();
    return images?.recordRecipe?.(definition.service.version);
  });
  const entry = requireServiceEntry(services, target.definition);
  const images = target.adopted === null ? await requireServiceImages(entry, target) : null;
  // The service's own rule comes first, because it names the versions that exist.
  if (!/^\d+(\.\d+){1,2}([-+].+)?$/.test(target.definition.service.version))
    throw invalidDefinition(written.name, [
      { key: 'service.version', message: 'must be an exact version like 1.2.3' },
    ]);
  return withContext(invocation, target, images);
}

/**
 * Loads only a cluster's name, service and access options, for commands that use the definition recorded in the state bucket. The other
 * fields are placeholders.
 */
export function locateCluster(
  invocation: DefinedInvocation,
  written: ClusterDefinition,
  environment: string,
): Promise<DefinedCluster> {
  return withContext(invocation, resolveAccess(written, environment, invocation.folder), null);
}

async function withContext(
  invocation: DefinedInvocation,
  target: ClusterTarget,
  images: ServiceImages | null,
): Promise<DefinedCluster> {
  const { definition, environment, adopted, access } = target;
  const options = { ...accessSettings(access), ...invocation.options };
  return {
    ...target,
    invocation,
    service: await requireServiceEntry(invocation.services, definition).load(),
    images,
    hints: definedHints(
      invocation,
      { cluster: definition.name, environment: environment ?? 'ENVIRONMENT' },
      adopted === null ? undefined : adoptedHints(adopted, { ...invocation, options }),
    ),
    home: resolve(invocation.folder, variable(invocation.environment, 'MOULT_HOME') ?? '.moult'),
  };
}

function requireServiceEntry(
  services: readonly ServiceEntry[],
  { name, service }: ResolvedCluster,
): ServiceEntry {
  const entry = services.find((one) => one.name === service.name);
  const known = services.map((one) => one.name);
  if (entry === undefined) {
    const nearest = findNearest(service.name, known);
    const message =
      nearest === undefined
        ? `must be one of ${known.join(', ')}`
        : `there is no service ${service.name}; use ${nearest}`;
    throw invalidDefinition(name, [{ key: 'service.name', message }]);
  }
  // The name of another built-in service is reserved, because that service's cluster has this name by default. The names of described
  // services are not, because existing clusters may have them.
  const isReserved = services.some(
    (one) => one.name === name && one.images !== undefined && one.isOwnDescription === undefined,
  );
  if (name === service.name || !isReserved) return entry;
  throw invalidDefinition(name, [
    { key: 'name', message: `is reserved for the service ${name}: choose another one` },
  ]);
}

async function requireServiceImages(
  entry: ServiceEntry,
  { definition, environment, imageFolder }: ClusterTarget,
): Promise<ServiceImages> {
  const { name, service, authentication } = definition;
  if (entry.images === undefined)
    throw invalidDefinition(name, [
      { key: 'service.name', message: 'has no image recipe, so its clusters can only be adopted' },
    ]);
  const images = await entry.images();
  const { traits } = (await entry.load()).rules(emptyObservation, service.version);
  const size = hasLeader(traits) ? quorumSizeProblem(definition.nodes) : null;
  const problems = [
    ...(size === null ? [] : [{ key: 'nodes', message: size }]),
    ...findDatabaseProblems(definition, await entry.load()),
    ...findNameProblems(definition, await entry.load()),
    ...requestProblems(images, {
      ...toImageRequest(definition, imageFolder),
      authentication,
      nodes: definition.nodes,
    }),
  ];
  if (problems.length === 0) return images;
  throw invalidDefinition(environment === null ? name : `${name} in ${environment}`, problems);
}

/**
 * Builds the settings for a definition in one environment. For access settings such as the region, a flag overrides the definition, which
 * overrides an environment variable; `fallbacks` come last.
 * @throws {CommandFailed} (1) with every problem.
 */
export function definedConfig(
  cluster: Pick<DefinedCluster, 'access' | 'environment' | 'invocation'>,
  definition: ResolvedCluster,
  fallbacks: Readonly<Partial<Config>> = {},
): Config {
  const { invocation, access } = cluster;
  const declared = accessSettings(access);
  const given = configFlags(invocation.options);
  const flags = Object.fromEntries(accessKeys.map((key) => [key, given[key]]));
  const variables = accessKeys.filter((key) => !(key in declared)).map((key) => sources[key].variable);
  const environment = Object.fromEntries(variables.map((name) => [name, invocation.environment[name]]));
  const own = settingsOf(definition, cluster.environment ?? 'default');
  const values = { operatorCidr: 'auto', ...fallbacks, ...declared, ...own };
  const merged = mergeConfig({ flags, environment, file: { name: configFileName, values } }, 'any');
  if (merged.kind === 'config') return merged.config;
  throw CommandFailed.ofInput(merged.problems);
}

/**
 * Safety rule: an environment that names its account is never created or changed in another one.
 * @throws {CommandFailed} (4)
 */
export function requireAccount(
  { access, environment }: Pick<ClusterTarget, 'access' | 'environment'>,
  account: string | undefined,
): void {
  if (access.account === undefined || access.account === account) return;
  const because = `${environment ?? 'The cluster'} is in the account ${access.account}, but the credentials belong to ${account ?? 'another one'}. Switch the credentials, for example with AWS_PROFILE.`;
  throw CommandFailed.of('other-account', 4, because);
}
