/** The protocol and ports that a rule matches. */
export type TrafficMatch =
  | { readonly kind: 'any' }
  | { readonly kind: 'ports'; readonly protocol: 'tcp' | 'udp'; readonly from: number; readonly to: number }
  /** An omitted type or code matches any. */
  | { readonly kind: 'icmp'; readonly type?: number; readonly code?: number }
  /** Another protocol, by its IANA number. */
  | { readonly kind: 'protocol'; readonly number: number };

/** Allows matching traffic from or to one CIDR block. */
export interface TrafficRule {
  readonly match: TrafficMatch;
  readonly peer: string;
}

/** The traffic that an instance's interface allows. Everything else is dropped. */
export interface TrafficPolicy {
  readonly ingress: readonly TrafficRule[];
  readonly egress: readonly TrafficRule[];
  /** Addresses whose traffic is blocked in both directions, regardless of the rules. */
  readonly cutOff: readonly string[];
  /** Whether traffic with the operator's host follows the rules or is blocked. The cloud's own services are unaffected. */
  readonly operator: 'by-rules' | 'cut-off';
}

/** A policy that allows all traffic. */
export const openTraffic: TrafficPolicy = {
  ingress: [{ match: { kind: 'any' }, peer: '0.0.0.0/0' }],
  egress: [{ match: { kind: 'any' }, peer: '0.0.0.0/0' }],
  cutOff: [],
  operator: 'by-rules',
};

/** The initial policy of every container, which allows only the cloud's own services. */
export const closedTraffic: TrafficPolicy = { ingress: [], egress: [], cutOff: [], operator: 'by-rules' };
