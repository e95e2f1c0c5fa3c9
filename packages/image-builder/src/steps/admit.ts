import { createSocket } from 'node:dgram';
import { AuthorizeSecurityGroupIngressCommand, type Subnet } from '@aws-sdk/client-ec2';
import { egressAddress, refuseJump } from '@moult/aws';
import { errorMessage } from '@moult/rolling-upgrade';
import { BuildRefused } from '../build-refused.js';
import type { BuildSettings } from '../build/settings.js';
import { tags } from '../build/tags.js';
import { childEnvironment } from '../child-environment.js';
import { overBastion } from './over-bastion.js';

/** RFC 1918, and the block for benchmarks (RFC 2544) that is never routed: no translation lies in between. */
const notPublic = /^(10\.|192\.168\.|172\.(1[6-9]|2\d|3[01])\.|198\.1[89]\.)/;

/**
 * Who will be admitted to machines in a subnet, found out before anything is made; undefined: whichever address of this machine leads
 * to them. Throws {@link BuildRefused} when only the user can know.
 */
export async function whoIsAdmitted(
  settings: Pick<BuildSettings, 'ec2' | 'environment' | 'admit'>,
  { CidrBlock = '', MapPublicIpOnLaunch }: Subnet,
  user: string,
): Promise<string | undefined> {
  const { admit: given, environment } = settings;
  if (given !== undefined) return oneAddress(given);
  // Machines of a local cloud are on this one, and no bastion leads there.
  if (overBastion(settings).through === undefined) return undefined;
  const isPublic = MapPublicIpOnLaunch === true;
  const [host = ''] = CidrBlock.split('/');
  try {
    await refuseJump(
      childEnvironment('ssh', environment),
      isPublic || host === '' ? { user } : { user, host },
    );
    return isPublic ? `${await egressAddress(environment)}/32` : undefined;
  } catch (cause) {
    throw notKnown(cause);
  }
}

/** Lets this machine, and no other, reach port 22 of the group's instances. */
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
  const cidr = oneAddress(known ?? `${await ownAddress(environment, address)}/32`);
  const rule = { IpProtocol: 'tcp', FromPort: 22, ToPort: 22, IpRanges: [{ CidrIp: cidr }] };
  const Tags = tags(own ?? {});
  const tagged =
    Tags.length === 0 ? {} : { TagSpecifications: [{ ResourceType: 'security-group-rule' as const, Tags }] };
  await ec2
    .send(new AuthorizeSecurityGroupIngressCommand({ GroupId: groupId, IpPermissions: [rule], ...tagged }))
    .catch((error: unknown) => {
      // The second instance of a build is reached from the same address as the first.
      if (!(error instanceof Error && error.name === 'InvalidPermission.Duplicate')) throw error;
    });
  return cidr;
}

function oneAddress(cidr: string): string {
  if (/^(\d{1,3}\.){3}\d{1,3}\/32$/.test(cidr)) return cidr;
  throw new BuildRefused('launch', `--admit ${cidr}: a build admits one address only, like 203.0.113.7/32.`);
}

async function ownAddress(environment: BuildSettings['environment'], towards: string): Promise<string> {
  if (notPublic.test(towards)) return localAddress(towards);
  return egressAddress(environment).catch((cause: unknown) => {
    throw notKnown(cause);
  });
}

function notKnown(cause: unknown): BuildRefused {
  const because = errorMessage(cause);
  return new BuildRefused(
    'launch',
    `It is not known from which address SSH reaches the build: ${because}. Name it with --admit ADDRESS/32.`,
    { cause },
  );
}

/** Which of this machine's addresses a packet to there would carry. Connecting a datagram socket sends nothing. */
async function localAddress(towards: string): Promise<string> {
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
