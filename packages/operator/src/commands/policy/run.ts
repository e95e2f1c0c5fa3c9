import type { PolicyDocument } from '@moult/aws/internal';
import { buildAdoptedPolicy } from './adopted-policy.js';
import { deriveImagePolicy } from './image-permissions.js';
import type { DefinedCluster } from '../../locate/defined-cluster.js';
import { policyToPrint } from './policy-parts.js';
import { buildProvisionedPolicy } from './provisioned-policy.js';
import type { SessionOptions } from '../../provisioned/session/open-session.js';
import type { OpenAdopted } from '../command.js';
import type { CommandRequest } from './index.js';

/** Builds the policy for images, if the request asks for it. */
export function runOnDefinition(
  definition: DefinedCluster,
  { images, part }: CommandRequest,
): Promise<PolicyDocument> | undefined {
  return images === true
    ? deriveImagePolicy(definition).then((policy) => policyToPrint(policy, part))
    : undefined;
}

/** Builds the policy for operators. */
export function runInAccount(options: SessionOptions, request: CommandRequest): Promise<PolicyDocument> {
  return buildProvisionedPolicy(options, request);
}

/** Builds the policy for upgrades. */
export async function runAdopted(
  { account, cluster, definition }: OpenAdopted,
  { checkImage, part }: CommandRequest,
): Promise<PolicyDocument> {
  const trials = definition !== null || checkImage === true ? 'checked' : 'unchecked';
  return policyToPrint(await buildAdoptedPolicy(account, cluster, trials), part);
}
