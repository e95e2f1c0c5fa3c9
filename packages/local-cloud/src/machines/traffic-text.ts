import type { TrafficMatch, TrafficPolicy, TrafficRule } from './traffic-policy.js';

/** The address of the cloud's own services, which security groups do not filter. */
export interface CloudServices {
  /** The VPC router's address, which is the host's address on the bridge. */
  readonly gateway: string;
  /** The port of the cloud's endpoint on the router; undefined if instances cannot reach it. */
  readonly endpointPort: number | undefined;
}

/**
 * The iptables chains that enforce security groups. They are in the container's `mangle` table, because software on an instance often
 * flushes `filter`.
 */
const chains = { in: 'LC-IN', out: 'LC-OUT', track: 'LC-TRACK' } as const;

/** The iptables rules that send an instance's traffic through the security group chains. They are added once per network namespace. */
export const hooks: readonly string[] = [
  `-A PREROUTING -i eth0 -j ${chains.in}`,
  `-A POSTROUTING -o eth0 -j ${chains.out}`,
];

/** The connection mark bit that flags a connection as tracked by security groups. */
const tracked = '0x20000000/0x20000000';

/**
 * "Security groups do not filter traffic destined to and from" Amazon's DNS, the metadata service and others:
 * https://docs.aws.amazon.com/vpc/latest/userguide/vpc-security-groups.html
 */
const unfiltered = ['169.254.169.254/32', '169.254.169.253/32', '169.254.169.123/32'];

const everywhere = '0.0.0.0/0';

/**
 * Renders a policy as input for `iptables-restore --noflush`, which replaces the chains atomically. `hooked` is true if the jump rules
 * already exist.
 */
export function trafficText(policy: TrafficPolicy, services: CloudServices, hooked: boolean): string {
  const lines = [
    '*mangle',
    ...Object.values(chains).map((chain) => `:${chain} - [0:0]`),
    // Mark a connection as tracked only for packets from its initiator, so that a reply that happens to match a rule does not mark it.
    `-A ${chains.track} -m conntrack --ctdir ORIGINAL -j CONNMARK --set-xmark ${tracked}`,
    ...cuts(policy, services.gateway),
    ...always(services),
    ...operatorsAddress(policy, services.gateway),
    ...directed('in', policy.ingress, policy.egress),
    ...directed('out', policy.egress, policy.ingress),
    ...(hooked ? [] : hooks),
    'COMMIT',
  ];
  return `${lines.join('\n')}\n`;
}

/** Returns the iptables rules of a network partition. They precede all other rules, so that they also break established connections. */
function cuts(policy: TrafficPolicy, gateway: string): string[] {
  const addresses = policy.cutOff.flatMap((address) => [
    `-A ${chains.in} -s ${address}/32 -j DROP`,
    `-A ${chains.out} -d ${address}/32 -j DROP`,
  ]);
  // The operator's host and the cloud's own services share the router's address. Drop only the connections that it initiates, so that
  // instances still reach those services.
  const operator =
    policy.operator === 'by-rules'
      ? []
      : [chains.in, chains.out].map((chain) => `-A ${chain} -m conntrack --ctorigsrc ${gateway}/32 -j DROP`);
  return [...addresses, ...operator];
}

/**
 * Returns the rules that drop an instance's connections to the operator's host during a partition. They must follow the rules for the
 * cloud's own services, which share that address, and precede the security group rules, which would pass tracked connections.
 */
function operatorsAddress({ operator }: TrafficPolicy, gateway: string): string[] {
  if (operator === 'by-rules') return [];
  return [`-A ${chains.in} -s ${gateway}/32 -j DROP`, `-A ${chains.out} -d ${gateway}/32 -j DROP`];
}

function always({ gateway, endpointPort }: CloudServices): string[] {
  const services = unfiltered.flatMap((address) => [
    `-A ${chains.in} -s ${address} -j RETURN`,
    `-A ${chains.out} -d ${address} -j RETURN`,
  ]);
  if (endpointPort === undefined) return services;
  return [
    ...services,
    `-A ${chains.in} -s ${gateway}/32 -p tcp -m tcp --sport ${endpointPort} -m conntrack --ctdir REPLY -j RETURN`,
    `-A ${chains.out} -d ${gateway}/32 -p tcp -m tcp --dport ${endpointPort} -j RETURN`,
  ];
}

/**
 * Returns the rules for one direction. A connection allowed by a narrow rule is tracked and survives the rule's removal. If a flow is open
 * to all addresses in both directions, it is untracked and a rule change breaks it immediately. ICMP is always tracked.
 * https://docs.aws.amazon.com/AWSEC2/latest/UserGuide/security-group-connection-tracking.html
 */
function directed(
  side: 'in' | 'out',
  rules: readonly TrafficRule[],
  others: readonly TrafficRule[],
): string[] {
  const chain = chains[side];
  const verdicts = rules.flatMap((rule) => verdictsOf(side, rule, others));
  // Rules whose connections are not tracked come first, because AWS says of overlapping rules: "We apply the most permissive rule".
  const [untracked, narrow] = [
    verdicts.filter(({ isTracked }) => !isTracked),
    verdicts.filter((v) => v.isTracked),
  ];
  return [
    `-A ${chain} -m connmark --mark ${tracked} -j RETURN`,
    ...[...untracked, ...narrow].map(
      ({ match, isTracked }) => `-A ${chain}${match} ${isTracked ? `-g ${chains.track}` : '-j RETURN'}`,
    ),
    `-A ${chain} -j DROP`,
  ];
}

interface Verdict {
  readonly match: string;
  readonly isTracked: boolean;
}

function verdictsOf(
  side: 'in' | 'out',
  { match, peer }: TrafficRule,
  others: readonly TrafficRule[],
): Verdict[] {
  const from = peer === everywhere ? '' : ` ${side === 'in' ? '-s' : '-d'} ${peer}`;
  const isTracked = (protocol: 'tcp' | 'udp') => peer !== everywhere || !answersAnywhere(others, protocol);
  switch (match.kind) {
    case 'any':
      return [
        ...(['tcp', 'udp'] as const)
          .filter((protocol) => !isTracked(protocol))
          .map((protocol) => ({ match: ` -p ${protocol}`, isTracked: false })),
        { match: from, isTracked: true },
      ];
    case 'ports':
      return [{ match: `${from}${portsText(match)}`, isTracked: isTracked(match.protocol) }];
    case 'icmp':
      return [{ match: `${from} -p icmp${icmpText(match)}`, isTracked: true }];
    case 'protocol':
      return [{ match: `${from} -p ${match.number}`, isTracked: true }];
  }
}

/** Whether the rules allow replies of this protocol to all addresses and ports. */
function answersAnywhere(rules: readonly TrafficRule[], protocol: 'tcp' | 'udp'): boolean {
  return rules.some(({ match, peer }) => {
    if (peer !== everywhere) return false;
    if (match.kind === 'any') return true;
    return match.kind === 'ports' && match.protocol === protocol && isAllPorts(match);
  });
}

function isAllPorts({ from, to }: { readonly from: number; readonly to: number }): boolean {
  return from === 0 && to === 65_535;
}

function portsText({ protocol, from, to }: Extract<TrafficMatch, { kind: 'ports' }>): string {
  if (isAllPorts({ from, to })) return ` -p ${protocol}`;
  return ` -p ${protocol} -m ${protocol} --dport ${from === to ? from : `${from}:${to}`}`;
}

function icmpText({ type, code }: Extract<TrafficMatch, { kind: 'icmp' }>): string {
  if (type === undefined) return '';
  return ` -m icmp --icmp-type ${code === undefined ? type : `${type}/${code}`}`;
}
