import type { Invocation } from '../provisioned/session/with-session.js';
import { type DefinedCluster, definedConfig } from '../defined/context.js';
import { toDeployment } from '../defined/defined-release.js';
import { prepareSession } from '../defined/prepare-session.js';
import { recordSize } from '../defined/record-deployment.js';
import type { ClusterSession } from './session.js';

/**
 * Adapts a command of the ready-made releases to a cluster from `moult.config.ts`. With `recorded`, it uses the definition that the
 * environment runs, so that edits in the working tree cannot affect it.
 * @deprecated Use `Cluster` of `@moult/moult`.
 */
export function releaseInvocation(
  cluster: DefinedCluster,
  command: string,
  definition: 'recorded' | 'working-tree',
): Invocation {
  const { args, options, environment } = cluster.invocation;
  return {
    command,
    args,
    options,
    environment,
    release: toDeployment(cluster.definition, cluster.service, cluster.definition.name),
    defined: {
      config: definedConfig(cluster, cluster.definition),
      checks: cluster.access.checks,
      typed: cluster.hints,
      session: async (opened): Promise<ClusterSession> => ({
        ...(await prepareSession(cluster, opened, definition === 'recorded' ? definition : 'own')),
        onResized: recordSize,
      }),
    },
  };
}
