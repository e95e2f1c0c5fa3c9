import { ClusterSecrets, parameterFolders, publishOutputs } from '@moult/aws';
import type { ClusterDescription } from '@moult/cluster-stack';
import { errorMessage } from '@moult/rolling-upgrade';
import { parametersOf, readOutputs } from './outputs.js';
import { type ClusterSession, clusterId } from '../session/cluster-session.js';

/** The parameters that other stacks read. */
export function outputParameters(
  session: Pick<ClusterSession, 'clients' | 'config' | 'release'>,
): ClusterSecrets {
  const { environment, cluster } = clusterId(session);
  return new ClusterSecrets(session.clients.ssm, { environment, cluster: parameterFolders(cluster).outputs });
}

/**
 * Brings the parameters that other stacks read up to date. Whoever may not write them is told so, and goes on: the cluster itself needs none
 * of them.
 */
export async function updateOutputs(session: ClusterSession, description: ClusterDescription): Promise<void> {
  const { clients, lifetime } = session;
  const expires = lifetime.kind === 'throwaway' ? lifetime.expires : null;
  try {
    const values = parametersOf(await readOutputs(session, description));
    await publishOutputs(clients.ssm, { ...clusterId(session), expires }, values);
  } catch (error) {
    const because = errorMessage(error);
    session.say(`warning: the SSM parameters for other stacks were not written: ${because}`);
  }
}
