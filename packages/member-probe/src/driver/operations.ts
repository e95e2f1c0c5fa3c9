import type { MemberAnswer } from '@moult/rolling-upgrade';
import type {
  ImageCheck,
  MemberProblem,
  MemberSilence,
  Outcome,
  ObservedService,
} from '@moult/rolling-upgrade/internal';
import type { MemberRefused, Silence } from '../ask/errors.js';
import type { CallOptions } from '../ask/within-deadline.js';
import type { Answered } from '../health/judge-report.js';
import type { LogPosition } from '../health/requery-lagging.js';
import type { Limits } from './at-leader.js';
import type { LeaderFound } from './find-leader.js';

/** An outcome other than `done`. */
export type NotDone = Exclude<Outcome, { readonly kind: 'done' }>;

/** The limits of one query. A client must stop when the signal aborts. */
export interface QueryLimits {
  readonly signal: AbortSignal;
  readonly deadlineMs: number;
}

/** A member that responded under its node's name. */
interface RespondingMember<Client, Facts, Sentinels> {
  /** The node's name. */
  readonly label: string;
  /** Time of the query, in milliseconds since the epoch. */
  readonly at: number;
  readonly answer: Facts;
  readonly client: Client;
  readonly sentinels: Sentinels;
}

/** The result of querying one node. `client` is null if its member is unreachable. */
export type QueriedMember<Client, Facts, Sentinels> =
  | RespondingMember<Client, Facts, Sentinels>
  | { readonly label: string; readonly at: number; readonly answer: Silence; readonly client: null };

/** The service-specific evaluation of the members' responses: findings about the cluster, and a function that gives each member's health. */
interface Assessment<Member> extends Omit<ObservedService, 'members'> {
  /** Called only for members that responded. `index` is the member's position in the observation. */
  readonly answerOf: (member: Member, index: number) => MemberAnswer | MemberSilence;
  /** The problems that the other members prove of one that did not respond. Omit if they cannot. */
  readonly listProblemsOfAbsent?: (node: string) => readonly MemberProblem[];
}

/** How members are observed. */
export interface Observer<Client, Facts extends Answered, Sentinels> {
  /** The member's own state, never forwarded from another member. Rejects if it does not respond. */
  status(client: Client, limits: QueryLimits): Promise<Facts>;
  /** The name that the member reports for itself. */
  nameOf(facts: Facts): string;
  /** The keys under the sentinel prefix, from the member's own copy of the data. */
  readSentinels(client: Client, limits: QueryLimits): Promise<Sentinels>;
  /** The member's position in the log. Members that seem to lag behind the leader are queried again, so that writes between two queries do not count as lag. */
  positionOf?(facts: Facts): LogPosition | null;
  /** Evaluates the members' health and the cluster's settings, and may query members again. `at` is the time at which the queries began. */
  assess(seen: {
    readonly at: number;
    readonly members: readonly QueriedMember<Client, Facts, Sentinels>[];
  }): Promise<Assessment<RespondingMember<Client, Facts, Sentinels>>>;
}

/** A member's statement that it is the leader. */
export interface LeaderClaim {
  /** The name that the member reports for itself. */
  readonly name: string;
  /** Of several claims, the one with the highest term counts. */
  readonly term: number;
}

/** How the leader is found and changed. */
export interface Leadership<Client, Claim extends LeaderClaim> {
  /** Null unless this member reports that it is the leader. */
  claim(client: Client, limits: CallOptions): Promise<Claim | null>;
  /** Asks the leader to transfer leadership to the node `to`. The driver then verifies that it did. */
  transfer(leader: LeaderFound<Client, Claim>, to: string, limits: Limits): Promise<'requested' | NotDone>;
  /** The evidence of a transfer: the old leader gives up its claim, or the new one makes its own. */
  readonly confirmedBy: 'old-leader' | 'new-leader';
  /**
   * The message for refusing a leadership transfer, if the service's rules say that it can only hold an election (`leadership:
   * 'election'`).
   */
  readonly unsupported?: string;
}

/** An inspected backup that includes all writes up to `index`, or its defect. `details` go into the run journal. */
export type BackupVerdict =
  | { readonly kind: 'good'; readonly index: number; readonly details?: Record<string, string | number> }
  | { readonly kind: 'bad'; readonly because: string };

/** Keeps a service from removing an absent member. Both functions must be idempotent. */
interface RemovalGuard<Leader> {
  set(leader: Leader, found: Readonly<Record<string, string>>, limits: Limits): Promise<Outcome>;
  restore(leader: Leader, settings: Readonly<Record<string, string>>, limits: Limits): Promise<Outcome>;
}

/** The service-specific part of a driver. Pass `limits` to every request: they carry the deadline and the lease check. */
export interface MemberOperations<Client, Facts extends Answered, Sentinels, Claim extends LeaderClaim> {
  readonly observer: Observer<Client, Facts, Sentinels>;
  readonly leadership: Leadership<Client, Claim>;
  /** Writes a sentinel (marker key) unless it exists, and returns the log position at which it was first written. */
  writeSentinel(
    leader: Client,
    sentinel: { readonly key: string; readonly value: string },
    limits: Limits,
  ): Promise<number | NotDone>;
  /** Saves and inspects a backup; may take longer than one call. Omit if the rules say `snapshot: 'volume'`. */
  readonly backup?: (
    leader: Client,
    wanted: { readonly name: string; readonly atLeast: number },
    limits: CallOptions,
  ) => Promise<BackupVerdict>;
  /** Keeps the service from removing a member while its instance is replaced. Omit if the service never removes an absent member. */
  readonly removalGuard?: RemovalGuard<LeaderFound<Client, Claim>>;
  /** Tests what the data needs from this member's image: see `ServiceDriver.checkImage`. Each query needs its own deadline. */
  readonly checkImage?: (client: Client) => Promise<ImageCheck>;
  /** Whether a retry can succeed, as during an election. Any other refusal halts the run. */
  readonly isTransient: (refusal: MemberRefused) => boolean;
}
