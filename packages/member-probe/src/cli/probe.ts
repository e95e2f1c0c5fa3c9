import type { Address } from '../transport/address.js';
import type { CallOptions } from '../ask/within-deadline.js';
import type { ClusterHealth, MemberHealth, MemberNumbers } from '../health/health.js';

/** The client operations with which `watch` measures write availability. */
export interface WritingClient {
  /** The member's name in messages. */
  readonly label: string;
  writeKey(write: { readonly key: string; readonly value: string }, more?: CallOptions): Promise<unknown>;
  deleteKey(key: string, more?: CallOptions): Promise<void>;
}

/** An error in the command-line arguments, described in one sentence. */
export interface Bad {
  readonly kind: 'bad';
  readonly because: string;
}

/** The parsed command line of a probe. */
export interface ProbeArguments {
  /** The members' addresses without duplicates, as given and as parsed. */
  readonly addresses: readonly { readonly text: string; readonly address: Address }[];
  /** The timeout of one request, in milliseconds. */
  readonly timeoutMs: number;
  /** The probe's own options, by their names in camel case; undefined where not given. */
  readonly options: Readonly<Record<string, string | undefined>>;
}

/** The clock, abort signal and deadline for one health check of a cluster, and whether that check is repeated. */
interface ObservationLimits {
  readonly now: () => number;
  readonly signal: AbortSignal;
  readonly deadlineMs: number;
  /** Whether the cluster is observed once or every second. Expensive queries are only for `once`. */
  readonly how: 'once' | 'again-and-again';
}

/** How a service's health is displayed. */
export interface Wording<Reason, Numbers extends MemberNumbers> {
  /** Describes a reason as a phrase without a full stop. */
  readonly describe: (reason: Reason) => string;
  /** Columns of the table that only this service has, between the lag and the version. */
  readonly columns: readonly { readonly title: string; readonly of: (numbers: Numbers) => number }[];
  /** The hint to print when members deny access: the options that supply credentials. */
  readonly toBeLetIn?: string;
}

/** The service-specific part of a probe's command line. */
export interface Probe<Client extends WritingClient, Reason, Numbers extends MemberNumbers> {
  /** The program's name. */
  readonly name: string;
  readonly description: string;
  /** The service's default port, also used on loopback if no address is given. */
  readonly defaultPort: number;
  /** The probe's own flags with their help texts, in addition to the common ones. */
  readonly options: readonly (readonly [flags: string, description: string])[];
  connect(flags: ProbeArguments): Promise<readonly Client[] | Bad>;
  /** Observes the members once, and evaluates the cluster's health. */
  look(
    clients: readonly Client[],
    limits: ObservationLimits,
  ): Promise<ClusterHealth<Reason, MemberHealth<unknown, Numbers>>>;
  readonly wording: Wording<Reason, Numbers>;
}
