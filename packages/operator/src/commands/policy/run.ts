import { operatorPolicy } from '@moult/aws';
import { partitionOf } from '@moult/cluster-stack/internal';
import { defaultStateBucket } from '../../account/default-state-bucket.js';
import { findCopyDestination } from '../../definition/places.js';
import { alarmScope } from '../../rollout/checks/runner-checks.js';
import { clusterId } from '../../provisioned/session/cluster-session.js';
import { networkScope } from '../../provisioned/preflight/network-scope.js';
import { CommandFailed } from '@moult/service';
import {
  type PolicyDocument,
  type PolicyScope,
  findSubnets,
  readCallerIdentity,
  withTunnel,
} from '@moult/aws/internal';
import { buildAdoptedPolicy } from './adopted-policy.js';
import { deriveImagePolicy } from './image-permissions.js';
import type { DefinedCluster } from '../../locate/defined-cluster.js';
import { policyToPrint } from './policy-parts.js';
import type { SessionOptions } from '../../provisioned/session/open-session.js';
import type { OpenAdopted } from '../command.js';
import type { CommandRequest } from './index.js';
import { openClients } from '../../account/open-account.js';

/** Builds the policy for images, if the request asks for it. */
export function runOnDefinition(
  definition: DefinedCluster,
  { images, part }: CommandRequest,
): Promise<PolicyDocument> | undefined {
  return images === true
    ? deriveImagePolicy(definition).then((policy) => policyToPrint(policy, part))
    : undefined;
}

/** Builds the policy for upgrades. */
export async function runAdopted(
  { account, cluster, definition }: OpenAdopted,
  { checkImage, part }: CommandRequest,
): Promise<PolicyDocument> {
  const trials = definition !== null || checkImage === true ? 'checked' : 'unchecked';
  return policyToPrint(await buildAdoptedPolicy(account, cluster, trials), part);
}

/**
 * Builds the least-privilege IAM policy for an operator of the cluster. Needs neither a cluster nor credentials.
 * @throws {CommandFailed} if the account or the part is invalid, or the whole policy is too large for IAM.
 */
export async function runInAccount(
  parts: Pick<SessionOptions, 'checks' | 'config' | 'places' | 'release' | 'cloud' | 'say'>,
  { account: given, part }: CommandRequest,
): Promise<PolicyDocument> {
  const { config, release } = parts;
  if (given !== undefined && !/^\d{12}$/.test(given))
    throw CommandFailed.ofInput(`--account: ${given} is not an AWS account ID: it must be twelve digits.`);
  const account = given ?? (await findAccount(parts));
  const { region, environment, keyPair, stateBucket = defaultStateBucket(account, region) } = config;
  const inside = networkScope(config, null, await findVpc(parts));
  const scope = {
    account,
    region,
    environment,
    keyPair,
    stateBucket,
    stateBucketOwner: config.stateBucketOwner,
    ...inside,
  };
  const partition = partitionOf(region);
  const whole = operatorPolicy({
    ...scope,
    partition,
    ...clusterId(parts),
    image: release.image.name,
    ...alarmScope(parts.checks),
    ...copyScope(parts, account),
    ...(release.stack === undefined ? {} : { defined: { rolePolicies: release.stack.rolePolicies ?? [] } }),
  });
  return policyToPrint(withTunnel(whole, { via: config.via, partition, account, region }), part);
}

/** The destination of `backup.copyTo`. An invalid one has been refused with the definition. Pure. */
function copyScope(
  { places, config }: Pick<SessionOptions, 'config' | 'places'>,
  account: string,
): Pick<PolicyScope, 'copies'> {
  const destination = findCopyDestination(places, config.environment, {});
  if (destination?.kind !== 'valid') return {};
  const { region, stateBucket = defaultStateBucket(account, region), stateBucketOwner } = destination.place;
  return { copies: { region, stateBucket, stateBucketOwner } };
}

/** The VPC of the configured subnets, or the ARN wildcard `*` if it cannot be read. */
async function findVpc({ cloud, config }: Pick<SessionOptions, 'cloud' | 'config'>): Promise<string> {
  if (config.subnets === undefined) return '*';
  using clients = openClients(cloud);
  try {
    const [first] = await findSubnets(clients.ec2Reads, config.subnets);
    return first?.vpc ?? '*';
  } catch {
    return '*';
  }
}

/** The account of the credentials, or the ARN wildcard `*` without credentials. */
async function findAccount({ cloud, say }: Pick<SessionOptions, 'cloud' | 'say'>): Promise<string> {
  using clients = openClients(cloud);
  try {
    return (await readCallerIdentity(clients.sts)).account;
  } catch {
    say('No AWS credentials were found, so the policy has * as the account ID. Set it with --account.');
    return '*';
  }
}
