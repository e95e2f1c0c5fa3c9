import { hostnameFor, privateDomain } from '../model/hostname.js';
import type { Question, Reply } from './message.js';

/** The private DNS zone of one VPC. */
export interface Zone {
  readonly region: string;
  /** Whether the address is currently assigned to an instance in the VPC. */
  readonly has: (address: string) => boolean;
}

/**
 * Answers a query about a VPC's instances; undefined for other names. Names are derived from addresses, so no records are stored:
 * https://docs.aws.amazon.com/AWSEC2/latest/UserGuide/hostname-types.html
 */
export function privateReply(
  { name, type }: Pick<Question, 'name' | 'type'>,
  { region, has }: Zone,
): Reply | undefined {
  const reverse = /^(\d{1,3})\.(\d{1,3})\.(\d{1,3})\.(\d{1,3})\.in-addr\.arpa$/.exec(name);
  if (reverse !== null) {
    const address = reverse.slice(1, 5).reverse().join('.');
    // Return undefined for an address that no instance has, so that its reverse lookup is forwarded to the upstream DNS servers.
    if (!has(address)) return undefined;
    return type === 'PTR' ? { kind: 'name', name: hostnameFor(address, region) } : { kind: 'nothing' };
  }
  if (name !== privateDomain(region) && !name.endsWith(`.${privateDomain(region)}`)) return undefined;
  const [, ...parts] = /^ip-(\d{1,3})-(\d{1,3})-(\d{1,3})-(\d{1,3})\./.exec(name) ?? [];
  const address = parts.join('.');
  if (hostnameFor(address, region) !== name || !has(address)) return { kind: 'no-such-name' };
  return type === 'A' ? { kind: 'address', address } : { kind: 'nothing' };
}
