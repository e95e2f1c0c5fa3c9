import type { ResourceKind } from './resource-kinds.js';

/** Selects which of the matching calls or resources an injected fault affects. Each affected one counts as a hit. */
export interface Selection {
  /** The name that identifies the fault in lists, removals and logs. Default: its kind and a number. */
  readonly name?: string;
  /** The number of matches to skip first. Default: 0. */
  readonly skip?: number;
  /** The maximum number of hits. Default: unlimited. */
  readonly count?: number;
  /** The chance in percent that a match is affected, once `skip` matches have passed. The draws follow from the cloud's seed. Default: 100. */
  readonly percent?: number;
}

/** A fault on API operations, such as `AttachVolume`, `Describe*`, `s3:PutObject` or `ssm:*`. Without a prefix, any service matches. */
interface OnCalls extends Selection {
  readonly operations: readonly string[];
}

/** A fault that blocks an operation for `seconds`, or until the fault is removed if that is omitted. */
interface Stuck extends Selection {
  readonly seconds?: number;
}

/** Fails matching API calls with an error, without executing them. */
interface ErrorFault extends OnCalls {
  readonly kind: 'error';
  /** The service's own error code. */
  readonly code: string;
  readonly message?: string;
  /** The HTTP status, 400-599. Default: 500 or 503 for server-side error codes, otherwise 400. */
  readonly status?: number;
}

/** Executes calls, then drops the connection instead of responding. */
interface LostResponse extends OnCalls {
  readonly kind: 'lost-response';
}

/** Delays matching API calls before they are executed. */
interface Latency extends OnCalls {
  readonly kind: 'latency';
  /** The delay in milliseconds. With `maxMs`, it is drawn uniformly between the two. */
  readonly ms: number;
  readonly maxMs?: number;
}

/** Enforces EC2's documented rate limits: requests per action, and instances per action. */
interface Throttling {
  readonly kind: 'throttling';
  readonly name?: string;
  /** A factor for EC2's bucket sizes and refill rates: 0.1 throttles ten times sooner. Default: 1. */
  readonly scale?: number;
}

/** Fails RunInstances and StartInstances with an insufficient capacity error. */
interface NoCapacity extends Selection {
  readonly kind: 'capacity';
  /** Default: every zone. */
  readonly zone?: string;
  /** Default: every type. */
  readonly instanceType?: string;
}

/** Removes an instance type from a zone, both in DescribeInstanceTypeOfferings and for launches. */
interface NotOffered {
  readonly kind: 'not-offered';
  readonly name?: string;
  readonly zone: string;
  /** The affected instance types; `*` is a wildcard. Default: every type. */
  readonly instanceType?: string;
}

/** Crashes and terminates instances shortly after they reach `running`. */
interface InstanceDies extends Selection {
  readonly kind: 'instance-dies';
  /** The delay after the instance reaches `running`. Default: none. */
  readonly seconds?: number;
  readonly zone?: string;
  readonly instanceType?: string;
  readonly imageId?: string;
}

/** Keeps volume attachments stuck in the state `attaching`. */
interface StuckAttach extends Stuck {
  readonly kind: 'stuck-attach';
  readonly volumeId?: string;
  readonly instanceId?: string;
}

/** Keeps volume attachments stuck in the state `detaching`. A detach with Force still succeeds. */
interface StuckDetach extends Stuck {
  readonly kind: 'stuck-detach';
  readonly volumeId?: string;
  readonly instanceId?: string;
}

/**
 * Changes the outcome of root volume replacements. `pending`: the task stays pending for `seconds` or until the fault is removed. `failed`:
 * the instance reboots on its old root. `failed-detached`: it has no root, and the old one is `available`. `not-booting`: the task
 * succeeds, but the new system does not boot.
 */
interface RootReplacement extends Stuck {
  readonly kind: 'root-replacement';
  readonly outcome: 'pending' | 'failed' | 'failed-detached' | 'not-booting';
  readonly instanceId?: string;
}

/** The private addresses of a terminated instance stay in use. */
interface LateAddress extends Stuck {
  readonly kind: 'late-address';
  readonly instanceId?: string;
}

/** Fails a caller's requests as if its credentials had expired. */
interface ExpiredCredentials extends Selection {
  readonly kind: 'expired-credentials';
  /**
   * The affected caller: `root`, `role/<name>/<instance id>` or a session ARN; `*` is a wildcard. Default: every caller except `root`,
   * whose keys do not expire on AWS either.
   */
  readonly principal?: string;
}

/** Shortens the lifetime of the role credentials that instances receive from now on. */
interface ShortCredentials {
  readonly kind: 'short-credentials';
  readonly name?: string;
  /** The affected IAM roles; `*` is a wildcard. Default: every role. */
  readonly role?: string;
  readonly seconds: number;
}

/**
 * Simulates eventual consistency: calls that name a newly created resource get EC2's `…NotFound` error. See
 * https://docs.aws.amazon.com/ec2/latest/devguide/eventual-consistency.html
 */
interface NotVisibleYet extends Selection {
  readonly kind: 'not-visible-yet';
  /** Default: every kind of resource. */
  readonly resource?: ResourceKind;
  /** How long the resource stays invisible after its creation. */
  readonly seconds: number;
}

/** Describe calls show tags later than the resource that carries them. */
interface TagLag {
  readonly kind: 'tag-lag';
  readonly name?: string;
  readonly seconds: number;
  /** Delays changes in the instance metadata instead, of both tags and addresses. Packets already follow a moved address. */
  readonly in?: 'metadata';
}

/** An injectable fault of the cloud's API. */
export type Fault =
  | ErrorFault
  | LostResponse
  | Latency
  | Throttling
  | NoCapacity
  | NotOffered
  | InstanceDies
  | StuckAttach
  | StuckDetach
  | RootReplacement
  | LateAddress
  | ExpiredCredentials
  | ShortCredentials
  | NotVisibleYet
  | TagLag;

/** The kind of an API fault. */
export type FaultKind = Fault['kind'];

/** Narrows {@link Fault} to the given kind. */
export type FaultOf<K extends FaultKind> = Extract<Fault, { readonly kind: K }>;
