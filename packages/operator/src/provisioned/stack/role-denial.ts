import { parameterDenialId } from '@moult/cluster-stack/internal';
import { readCurrentStackState, type AccountSession } from '../session/cluster-session.js';

/**
 * Warns if the nodes' role may read other clusters' parameters. `command` applies the denial. It reads the role's policy from Terraform's
 * state, which needs no permission in IAM.
 */
export async function warnOfMissingDenial(
  session: AccountSession,
  command: string,
): Promise<readonly string[]> {
  const state = await readCurrentStackState(session);
  const policy = state?.resources.find(({ type }) => type === 'aws_iam_role_policy')?.attributes['policy'];
  if (typeof policy !== 'string' || policy.includes(parameterDenialId)) return [];
  return [
    `With a policy such as AmazonSSMManagedInstanceCore attached, the nodes' IAM role can read the secrets of other clusters. Denying that replaces no node: ${command}`,
  ];
}
