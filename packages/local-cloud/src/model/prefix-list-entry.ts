import { z } from 'zod';
import { ApiError } from '../protocol/error.js';
import { cidrBlock, ipv6CidrBlock } from '../protocol/params.js';

/** The CIDR block of a prefix list entry, either IPv4 or IPv6. */
export const entryCidr: z.ZodType<string> = z.union([cidrBlock, ipv6CidrBlock], 'It must be a CIDR block.');

/** Refuses entries whose address family (IPv4 or IPv6) differs from the prefix list's. */
export function requireFamily(
  family: string,
  entries: readonly { readonly Cidr: string }[] | undefined,
): void {
  const schema = family === 'IPv6' ? ipv6CidrBlock : cidrBlock;
  const stray = entries?.find(({ Cidr }) => !schema.safeParse(Cidr).success);
  if (stray === undefined) return;
  throw new ApiError(
    'InvalidParameterValue',
    `Value (${stray.Cidr}) for parameter Cidr is invalid. It is not of the address family ${family}.`,
  );
}
