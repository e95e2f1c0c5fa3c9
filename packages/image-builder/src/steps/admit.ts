import { createSocket } from 'node:dgram';
import { AuthorizeSecurityGroupIngressCommand, type Subnet } from '@aws-sdk/client-ec2';
import { findEgressAddress, refuseJump } from '@moult/aws/internal';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import { BuildRefused } from '../build-refused.js';
import type { BuildSettings } from '../build/settings.js';
import { tags } from '../build/tags.js';
import { childEnvironment } from '../child-environment.js';
import { overBastion } from './over-bastion.js';

/** Private (RFC 1918) and benchmark (RFC 2544) address ranges, which are reached without NAT. */
const notPublic = /^(10\.|192\.168\.|172\.(1[6-9]|2\d|3[01])\.|198\.1[89]\.)/;

/**
 * Determines the address that may connect over SSH, before any resource is created. Undefined means the local address that routes to the
 * instance. Throws {@link BuildRefused} if the user must provide it.
 */
export async function resolveAllowedCidr(
  settings: Pick<BuildSettings, 'ec2' | 'environment' | 'admit'>,
  { CidrBlock = '', MapPublicIpOnLaunch }: Subnet,
  user: string,
): Promise<string | undefined> {
  const { admit: given, environment } = settings;
  if (given !== undefined) return requireSingleAddress(given);
  // A local cloud needs no address lookup, because its instances run on this host and are never reached through a bastion.
  if (overBastion(settings).through === undefined) return undefined;
  const isPublic = MapPublicIpOnLaunch === true;
  const [host = ''] = CidrBlock.split('/');
  try {
    await refuseJump(
      childEnvironment('ssh', environment),
      isPublic || host === '' ? { user } : { user, host },
    );
    return isPublic ? `${await findEgressAddress(environment)}/32` : undefined;
  } catch (cause) {
    throw unknownSourceAddress(cause);
  }
}

/** Adds an ingress rule that allows only this host to reach port 22 of the group's instances. */
export async function admit(
  {
    ec2,
    environment,
    admit: known,
    tags: own,
  }: Pick<BuildSettings, 'ec2' | 'environment' | 'admit' | 'tags'>,
  groupId: string,
  address: string,
): Promise<string> {
  const cidr = requireSingleAddress(known ?? `${await findOwnAddress(environment, address)}/32`);
  const rule = { IpProtocol: 'tcp', FromPort: 22, ToPort: 22, IpRanges: [{ CidrIp: cidr }] };
  const Tags = tags(own ?? {});
  const tagged =
    Tags.length === 0 ? {} : { TagSpecifications: [{ ResourceType: 'security-group-rule' as const, Tags }] };
  await ec2
    .send(new AuthorizeSecurityGroupIngressCommand({ GroupId: groupId, IpPermissions: [rule], ...tagged }))
    .catch((error: unknown) => {
      // Ignore a duplicate SSH rule: a build's second instance reuses the security group of its first.
      if (!(error instanceof Error && error.name === 'InvalidPermission.Duplicate')) throw error;
    });
  return cidr;
}

function requireSingleAddress(cidr: string): string {
  if (/^(\d{1,3}\.){3}\d{1,3}\/32$/.test(cidr)) return cidr;
  throw new BuildRefused('launch', `--admit ${cidr}: a build admits one address only, like 203.0.113.7/32.`);
}

async function findOwnAddress(environment: BuildSettings['environment'], towards: string): Promise<string> {
  if (notPublic.test(towards)) return findLocalAddress(towards);
  return findEgressAddress(environment).catch((cause: unknown) => {
    throw unknownSourceAddress(cause);
  });
}

function unknownSourceAddress(cause: unknown): BuildRefused {
  const because = errorMessage(cause);
  return new BuildRefused(
    'launch',
    `Cannot determine the source address of SSH connections to the build instance: ${because}. Set it with --admit ADDRESS/32.`,
    { cause },
  );
}

/** Returns the local source address for packets to `towards`. Connecting a UDP socket sends nothing. */
async function findLocalAddress(towards: string): Promise<string> {
  const socket = createSocket('udp4');
  try {
    await new Promise<void>((resolve, reject) => {
      socket.once('error', reject);
      socket.connect(22, towards, resolve);
    });
    return socket.address().address;
  } finally {
    socket.close();
  }
}
