import type { ClusterDefinition } from '../account/settings/define-cluster.js';
import {
  type DefinedCluster,
  definedConfig,
  type DefinedInvocation,
  locateCluster,
  resolveDefinedCluster,
} from './defined-cluster.js';
import { toDeployment } from './defined-release.js';
import { accessSettings } from '../definition/settings.js';
import type { ClusterSession } from '../provisioned/session/cluster-session.js';
import type { SessionOptions } from '../provisioned/session/open-session.js';
import type { LocatedCluster, StartTraits } from './located-cluster.js';

/** The rehearsal's throwaway environment, which no setting describes. */
export type ThrowawayAccess = Required<Pick<SessionOptions, 'auth' | 'cloud' | 'lifetime'>> &
  Pick<ClusterSession, 'onApplied' | 'onTerraformCall'>;

/** Locates a cluster of `moult.config.ts` in an environment, from as much of its definition as the command's scope says. */
export async function locateInProject(
  invocation: DefinedInvocation,
  written: ClusterDefinition,
  environment: string,
  { scope }: Pick<StartTraits, 'scope'>,
): Promise<LocatedCluster> {
  const resolve = scope === 'whole' ? resolveDefinedCluster : locateCluster;
  return locateByDefinition(await resolve(invocation, written, environment));
}

/** Locates a cluster whose definition is resolved. Pure. */
export function locateByDefinition(cluster: DefinedCluster, throwaway?: ThrowawayAccess): LocatedCluster {
  const { definition, service, adopted, access, home, hints, invocation } = cluster;
  const located = { hints, variables: invocation.environment, definition: cluster };
  if (adopted !== null) {
    // The definition's settings are passed as options, so that they override environment variables, while flags still override them.
    const options = { ...accessSettings(access), ...invocation.options };
    return { ...located, kind: 'adopted', name: adopted, options, services: invocation.services };
  }
  const { onApplied, onTerraformCall } = throwaway ?? {};
  return {
    ...located,
    kind: 'provisioned',
    readStart: () => ({
      // A rehearsal must not wait at a prompt for the credentials' expiry while its instances run.
      ...(throwaway && { ...throwaway, credentials: undefined }),
      config: definedConfig(cluster, definition),
      release: toDeployment(definition, service, definition.name),
      checks: access.checks,
      places: cluster.places,
      home,
    }),
    observers: { onTerraformCall, ...(onApplied && { onApplied }) },
  };
}
