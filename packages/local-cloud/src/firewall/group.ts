import type { ParsedXml } from '../context.js';
import type { TrafficMatch } from '../machines/traffic-policy.js';
import { leaf, members } from '../protocol/read-xml.js';

/** The source or destination of a security group rule. */
export type Peer =
  | { readonly kind: 'cidr'; readonly cidr: string }
  | { readonly kind: 'group'; readonly groupId: string }
  | { readonly kind: 'prefix-list'; readonly prefixListId: string };

/** One security group rule with a single source or destination. */
export interface GroupRule {
  readonly match: TrafficMatch;
  readonly peer: Peer;
}

/** A security group's id and rules. */
export interface Group {
  readonly id: string;
  readonly ingress: readonly GroupRule[];
  readonly egress: readonly GroupRule[];
}

/** Parses a DescribeSecurityGroups response into groups by id. https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_IpPermission.html */
export function readGroups(answer: ParsedXml): ReadonlyMap<string, Group> {
  const groups = members(answer, 'securityGroupInfo').map((group): Group => ({
    id: leaf(group, 'groupId'),
    ingress: members(group, 'ipPermissions').flatMap(readPermission),
    egress: members(group, 'ipPermissionsEgress').flatMap(readPermission),
  }));
  return new Map(groups.map((group) => [group.id, group]));
}

/** Returns the ids of the prefix lists that these groups' rules reference. */
export function prefixListsOf(groups: Iterable<Group>): readonly string[] {
  const named = [...groups]
    .flatMap(({ ingress, egress }) => [...ingress, ...egress])
    .flatMap(({ peer }) => (peer.kind === 'prefix-list' ? [peer.prefixListId] : []));
  return [...new Set(named)];
}

function readPermission(permission: ParsedXml): GroupRule[] {
  const match = readMatch(permission);
  if (match === undefined) return [];
  const peers: Peer[] = [
    ...members(permission, 'ipRanges').map((range): Peer => ({ kind: 'cidr', cidr: leaf(range, 'cidrIp') })),
    ...members(permission, 'groups').map((pair): Peer => ({ kind: 'group', groupId: leaf(pair, 'groupId') })),
    ...members(permission, 'prefixListIds').map((list): Peer => ({
      kind: 'prefix-list',
      prefixListId: leaf(list, 'prefixListId'),
    })),
  ];
  return peers.map((peer) => ({ match, peer }));
}

/** Protocol names by IANA number, because clients may send either form. */
const names: ReadonlyMap<string, string> = new Map([
  ['1', 'icmp'],
  ['6', 'tcp'],
  ['17', 'udp'],
  ['58', 'icmpv6'],
]);

/** Parses a rule's protocol and ports. Returns undefined for ICMPv6, because local instances have no IPv6. */
function readMatch(permission: ParsedXml): TrafficMatch | undefined {
  const written = leaf(permission, 'ipProtocol');
  const protocol = names.get(written) ?? written;
  const [from, to] = [numberAt(permission, 'fromPort'), numberAt(permission, 'toPort')];
  switch (protocol) {
    case '-1':
      return { kind: 'any' };
    case 'tcp':
    case 'udp':
      return { kind: 'ports', protocol, from: from ?? 0, to: to ?? 65_535 };
    case 'icmp':
      return {
        kind: 'icmp',
        ...(from === undefined ? {} : { type: from }),
        ...(from === undefined || to === undefined ? {} : { code: to }),
      };
    case 'icmpv6':
      return undefined;
    default:
      return byNumber(protocol);
  }
}

/** Parses a numeric protocol. 0 is excluded, because iptables would treat it as all protocols. */
function byNumber(protocol: string): TrafficMatch | undefined {
  const number = /^\d{1,3}$/.test(protocol) ? Number(protocol) : 0;
  return number > 0 && number <= 255 ? { kind: 'protocol', number } : undefined;
}

/** Parses a port or ICMP type. Both -1 and an absent value mean all, and give undefined. */
function numberAt(permission: ParsedXml, name: string): number | undefined {
  const text = leaf(permission, name);
  return text === '' || text === '-1' ? undefined : Number(text);
}
