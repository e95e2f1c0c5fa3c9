import type { DescriptionFile } from '@moult/described-service/internal';
import { type ClusterDefinition, loadClusters, selectCluster } from '@moult/operator/internal';
import { statusCommand } from '@moult/operator/internal/catalogue';
import { execute, locateInProject, type StatusResult } from '@moult/operator/internal/cluster';
import { findProjectFolder } from '@moult/operator/internal/flags';
import { CommandFailed, type ServiceDefinition } from '@moult/service';
import type { MoultInvocation } from './cluster-commands.js';
import { buildCaller, buildProjectInvocation } from './run-command.js';

/** An environment of `moult.config.ts`, and the options that reach it. */
export interface CheckedEnvironment {
  readonly environment: string;
  readonly options: { readonly cluster?: string | undefined };
}

/** The described service that an environment runs. Undefined if the project has no such environment, or no such service in it. */
export async function findDescribedService(
  files: readonly DescriptionFile[],
  { environment, options: { cluster } }: CheckedEnvironment,
): Promise<string | undefined> {
  const described = (await listClusters()).filter(
    ({ service, environments }) =>
      Object.hasOwn(environments, environment) && files.some(({ name }) => name === service.name),
  );
  return described.length === 0 ? undefined : selectCluster(described, { cluster, environment }).service.name;
}

/** Runs `status` on an environment, with `service` in place of the service of that name, and returns its result. */
export async function readStatus(
  service: ServiceDefinition,
  { environment, options }: CheckedEnvironment,
  given: MoultInvocation,
): Promise<StatusResult> {
  const own = (await listClusters()).filter((one) => one.service.name === service.name);
  if (own.length === 0)
    throw CommandFailed.ofInput(`No moult.config.ts defines a cluster of ${service.name} here.`);
  const written = selectCluster(own, { cluster: options.cluster, environment });
  const usual = buildProjectInvocation(given, options);
  const services = [
    ...usual.services.filter(({ name }) => name !== service.name),
    { name: service.name, isOwnDescription: true, load: () => Promise.resolve(service) },
  ];
  const locate = () => locateInProject({ ...usual, services }, written, environment, statusCommand);
  return (await execute(statusCommand, {}, buildCaller(locate, options))).result;
}

/** The reasons why `status` would not call a cluster healthy, a sentence each. Pure. */
export function listHealthProblems({ nodes, data }: Pick<StatusResult, 'data' | 'nodes'>): readonly string[] {
  const ofMembers = nodes.flatMap(({ node, isHealthy, problems = [] }) =>
    isHealthy ? [] : `${node} is not healthy: ${problems.map(({ message }) => message).join('; ')}.`,
  );
  const ofData = (data?.findings ?? []).flatMap(({ severity, message }) =>
    severity === 'warning' ? [] : `The data is not healthy: ${message}.`,
  );
  return [...ofMembers, ...ofData];
}

function listClusters(): Promise<readonly ClusterDefinition[]> {
  return loadClusters(findProjectFolder(), 'access');
}
