import type { ClusterSession } from '../provisioned/session/cluster-session.js';
import type { Invocation } from '../provisioned/session/with-session.js';
import { type DefinedCluster, definedConfig, requireAccount } from './context.js';
import { definedRelease } from './defined-release.js';
import { rollBackDefined } from './recover.js';
import { recordedSession } from './sessions.js';

/**
 * Adapts a command of the ready-made releases to a cluster from `moult.config.ts`. With `recorded`, it uses the definition that the
 * environment runs, so that edits in the working tree cannot affect it.
 */
export function releaseInvocation(
  cluster: DefinedCluster,
  command: string,
  definition: 'recorded' | 'working-tree',
): Invocation {
  const { args, options, environment } = cluster.invocation;
  const session = async (opened: ClusterSession): Promise<ClusterSession> => {
    requireAccount(cluster, opened.account);
    const rollBack: ClusterSession['rollBack'] = ({ writes = 'left', report = 'off' }) =>
      rollBackDefined(cluster, { ...opened, writes, report }, () => Promise.resolve(false));
    return { ...(definition === 'recorded' ? await recordedSession(cluster, opened) : opened), rollBack };
  };
  return {
    command,
    args,
    options,
    environment,
    release: definedRelease(cluster.definition, cluster.service, cluster.definition.name),
    defined: {
      config: definedConfig(cluster, cluster.definition),
      checks: cluster.access.checks,
      typed: cluster.hints,
      session,
    },
  };
}
