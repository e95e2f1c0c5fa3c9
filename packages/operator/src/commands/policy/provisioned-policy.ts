import { newClients, operatorPolicy } from '@moult/aws';
import {
  readCallerIdentity,
  closeClients,
  findSubnets,
  type PolicyDocument,
  withTunnel,
} from '@moult/aws/internal';
import { partitionOf } from '@moult/cluster-stack/internal';
import { defaultStateBucket } from '../../account/default-state-bucket.js';
import { alarmScope } from '../../rollout/checks/runner-checks.js';
import type { SessionOptions } from '../../provisioned/session/open-session.js';
import { clusterId } from '../../provisioned/session/cluster-session.js';
import { networkScope } from '../../provisioned/preflight/network-scope.js';
import { CommandFailed } from '@moult/service';
import { policyToPrint } from './policy-parts.js';

/** The options of `policy`. */
export interface PolicyRequest {
  /** The twelve-digit AWS account id. Default: that of the current credentials, or a wildcard if there are none. */
  readonly account?: string | undefined;
  /** Number of the part to print, from 1. Omit for the whole policy. */
  readonly part?: number | undefined;
}

/**
 * Builds the least-privilege IAM policy for an operator of the cluster. Needs neither a cluster nor credentials.
 * @throws {CommandFailed} if the account or the part is invalid, or the whole policy is too large for IAM.
 */
export async function buildProvisionedPolicy(
  parts: Pick<SessionOptions, 'checks' | 'config' | 'release' | 'cloud' | 'say'>,
  { account: given, part }: PolicyRequest,
): Promise<PolicyDocument> {
  const { config, release } = parts;
  if (given !== undefined && !/^\d{12}$/.test(given))
    throw CommandFailed.of(
      'invalid-input',
      1,
      `--account: ${given} is not an AWS account ID: it must be twelve digits.`,
    );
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
    ...(release.stack === undefined ? {} : { defined: { rolePolicies: release.stack.rolePolicies ?? [] } }),
  });
  return policyToPrint(withTunnel(whole, { via: config.via, partition, account, region }), part);
}

/** The VPC of the configured subnets, or the ARN wildcard `*` if it cannot be read. */
async function findVpc({ cloud, config }: Pick<SessionOptions, 'cloud' | 'config'>): Promise<string> {
  if (config.subnets === undefined) return '*';
  const clients = newClients(cloud.client);
  try {
    const [first] = await findSubnets(clients.ec2Reads, config.subnets);
    return first?.vpc ?? '*';
  } catch {
    return '*';
  } finally {
    closeClients(clients);
  }
}

/** The account of the credentials, or the ARN wildcard `*` without credentials. */
async function findAccount({ cloud, say }: Pick<SessionOptions, 'cloud' | 'say'>): Promise<string> {
  const clients = newClients(cloud.client);
  try {
    return (await readCallerIdentity(clients.sts)).account;
  } catch {
    say('No AWS credentials were found, so the policy has * as the account ID. Set it with --account.');
    return '*';
  } finally {
    closeClients(clients);
  }
}
