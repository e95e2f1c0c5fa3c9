import { publishOutputs } from '@moult/aws/internal';
import type { ClusterDescription } from '@moult/cluster-stack/internal';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import { clusterId, secretsOf, type AccountSession } from '../session/cluster-session.js';
import { parametersOf, readOutputs } from './outputs.js';
import { readPublishedStack } from './published-nodes.js';

/** Publishes the parameters that other stacks read. A failure is only a warning, because the cluster does not need them. Returns whether they were written. */
export async function updateOutputs(session: AccountSession, stack: ClusterDescription): Promise<boolean> {
  const { clients, lifetime, release } = session;
  const expires = lifetime.kind === 'throwaway' ? lifetime.expires : null;
  try {
    const description = await readPublishedStack(session, stack);
    const values = parametersOf(await readOutputs(secretsOf(session).nodes, description, release.service));
    await publishOutputs(clients.ssm, { ...clusterId(session), expires, tags: release.stack?.tags }, values);
    return true;
  } catch (error) {
    session.say(`warning: the SSM parameters for other stacks were not written: ${errorMessage(error)}`);
    return false;
  }
}
