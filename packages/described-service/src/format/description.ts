import type { ServerPattern } from '@moult/service';
import type { Creation } from './creation.js';
import type { DescribedKeyValue } from './key-value.js';
import type { DescribedOverrides } from './overrides.js';
import type { DescribedWorkload } from './workload.js';

/** A value that is compared with a field of a response. */
export type Scalar = boolean | number | string;

/** An HTTP request (`get`, `put`, `post` or `delete`) to a member's API, or a command (`run`) on its instance. */
export interface Call {
  readonly get?: string;
  readonly put?: string;
  readonly post?: string;
  readonly delete?: string;
  readonly json?: unknown;
  readonly status?: readonly number[];
  readonly exit?: readonly number[];
  readonly program?: string;
  readonly run?: readonly Scalar[];
  readonly as?: 'json' | 'pairs' | 'tabs' | 'text';
  readonly match?: string;
  readonly input?: string;
  readonly shared?: boolean;
  readonly when?: string;
}

/** Read-only calls by name. */
export type Queries = Readonly<Record<string, Call>>;

/** A call around a run or a node's restart. */
export interface Change extends Call {
  readonly timeout?: string;
  readonly save?: Call & { readonly value: string };
  readonly undo?: Call;
  readonly optional?: boolean;
}

/** A condition, with the message and the values to show if it does not hold. */
interface Check {
  readonly that: string;
  readonly otherwise: string;
  readonly show?: string;
}

/** Conditions that must all hold for one member, and the calls that only they need. */
export interface Checklist {
  readonly ask?: Queries;
  readonly checks: readonly Check[];
}

/** The checks before a stop, and the data that is unavailable during it in any case. */
export interface StopChecklist extends Checklist {
  readonly downtime?: readonly { readonly items: string; readonly because: string }[];
  /** The checks that healthy members make in place of one that keeps crashing. */
  readonly fromPeer?: Checklist;
}

/** Conditions that a member must meet before it changes its release series by one of their `steps`. */
interface UpgradeChecklist extends Checklist {
  readonly checks: readonly (Check & { readonly steps: readonly string[] })[];
}

/** The checks of the data that `status` reports. They block nothing. */
export interface DataChecklist extends Checklist {
  readonly summary?: string;
  readonly checks: readonly (Check & {
    readonly name: string;
    readonly unavailable?: boolean;
    readonly perMember?: boolean;
  })[];
}

/** The removal of a peer, and the checks without which no member is replaced. */
export interface PeerRemovalCalls extends Partial<Checklist> {
  readonly id?: string;
  readonly call: Call;
  readonly stop: 'after' | 'before';
  readonly stepDown?: Call;
}

/** The measures that show whether a returning member is catching up. Each has either `falls` or `rises`. */
interface ProgressMeasures {
  readonly ask?: Queries;
  readonly measures: readonly { readonly falls?: string; readonly rises?: string; readonly unit: string }[];
}

/** The keys of the calls around a run or a node's restart, with the engine's step for each. */
export const changePoints = [
  ['beforeRun', 'before-run'],
  ['beforeStop', 'before-stop'],
  ['afterStart', 'after-start'],
  ['afterCatchUp', 'after-catch-up'],
  ['afterRun', 'after-run'],
] as const;

/** The keys that may have read-only calls of their own. */
export const sections = [
  'safeToStop',
  'caughtUp',
  'safeToUpgrade',
  'finalize',
  'data',
  'removePeer',
] as const;

/** A key that may have read-only calls of its own. */
export type Section = (typeof sections)[number];

/** Whether a status call is sent to every member, before the calls that depend on its answer. */
export function isPlain({ shared, when }: Call): boolean {
  return shared !== true && when === undefined;
}

/** The script, the leading arguments and the environment variables that several commands in a service description share. */
export interface Program {
  readonly run?: readonly Scalar[];
  readonly script?: string;
  readonly env?: Readonly<Record<string, Scalar>>;
}

/** Things that the data needs from the image: the leader lists them, and a command tests each on a new node. */
interface Need {
  readonly name: string;
  readonly list: Call;
  readonly items: readonly string[];
  readonly test: Call;
}

/** The keys of the safety checks that a YAML service description may omit. */
export const proofs = ['marker', 'member', 'same'] as const;

/** A description file's content. `schema.ts` documents each key. */
export interface Description extends Readonly<
  Partial<Record<(typeof changePoints)[number][0], Readonly<Record<string, Change>>>>
> {
  readonly server: ServerPattern & { readonly port: number; readonly otherPorts?: readonly number[] };
  readonly companions?: readonly ServerPattern[];
  readonly upgrades?: readonly string[];
  readonly rollbacks?: readonly string[];
  readonly electionTimeout?: string;
  readonly http?: {
    readonly headers?: Readonly<Record<string, Scalar>>;
    readonly basic?: { readonly user: string; readonly password: string };
    readonly tls?: { readonly ca: string; readonly cert: string; readonly key: string };
  };
  readonly programs?: Readonly<Record<string, Program>>;
  readonly ask: Queries;
  readonly version: string;
  readonly leader?: string;
  readonly roleNames?: { readonly leader: string; readonly follower: string };
  readonly voters?: readonly string[];
  readonly nonVoters?: readonly string[];
  readonly position?: string;
  readonly positionStep?: number;
  readonly member?: string;
  readonly same?: string;
  readonly healthy: readonly (Readonly<Record<string, Scalar>> | string)[];
  readonly starting?: string;
  readonly noQuorum?: readonly string[];
  readonly requires?: readonly {
    readonly value: string;
    readonly is: Scalar;
    readonly because: string;
    readonly endangers?: 'replacement' | 'return';
  }[];
  readonly needs?: readonly Need[];
  readonly handOver?: Call;
  readonly removePeer?: PeerRemovalCalls;
  readonly marker?: { readonly write: Call; readonly read?: Call & { readonly value?: string } };
  readonly snapshot?: Call & { readonly inspect: 'gzip' | readonly Scalar[] };
  readonly unproved?: readonly (typeof proofs)[number][];
  readonly cautions?: readonly string[];
  readonly timeout?: string;
  readonly members?: readonly string[];
  readonly roles?: Readonly<Record<string, string>>;
  readonly safeToStop?: StopChecklist;
  readonly caughtUp?: Checklist;
  readonly progress?: ProgressMeasures;
  readonly data?: DataChecklist;
  readonly restartTime?: string;
  readonly safeToUpgrade?: UpgradeChecklist;
  readonly directories?: readonly string[];
  readonly finalize?: {
    readonly ask?: Queries;
    readonly done: string;
    readonly levels?: Readonly<Record<string, string>>;
    readonly call: Change;
    readonly refusalExitCode?: number;
    readonly change: string;
  };
  readonly onlyCopies?: { readonly name: string; readonly list: Call; readonly items: string };
  readonly overrides?: readonly DescribedOverrides[];
  readonly create?: Creation;
  readonly workload?: DescribedWorkload;
  readonly keyValue?: DescribedKeyValue;
}
