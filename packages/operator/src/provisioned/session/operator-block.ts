import ipaddr from 'ipaddr.js';
import { CommandFailed } from '@moult/service';
import type { Config } from '../../account/settings/config.js';
import type { CloudAccess } from '../../account/cloud-access.js';

/**
 * The CIDR block that may open SSH: the address that AWS sees for this machine or its bastion. `ask` returns that address, or rejects with the reason
 * why the operator must supply it. Memoize `ask` for repeated calls.
 */
export async function findOperatorBlock(
  { kind, via }: Pick<CloudAccess, 'kind'> & Pick<Config, 'via'>,
  cidr: string,
  ask: () => Promise<string>,
): Promise<string> {
  // The host of a local cloud is in the VPC, at the first address of its block.
  if (kind === 'local' && via === undefined) return `${firstAddress(cidr)}/32`;
  let because = 'The public IP address of this machine could not be determined';
  const answer = await ask().catch((error: unknown) => {
    if (error instanceof Error) because = `${because}: ${error.message}`;
    return '';
  });
  if (ipaddr.IPv4.isValidFourPartDecimal(answer.trim())) return `${answer.trim()}/32`;
  throw CommandFailed.of(
    'operator-address-unknown',
    1,
    `${because}. Use --operator-cidr ADDRESS/32 with the source address of your SSH connections, or that of your bastion.`,
  );
}

function firstAddress(cidr: string): string {
  const { octets } = ipaddr.IPv4.networkAddressFromCIDR(cidr);
  return [...octets.slice(0, 3), (octets[3] ?? 0) + 1].join('.');
}
