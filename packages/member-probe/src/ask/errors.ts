import { errorMessage, type MemberProblem } from '@moult/rolling-upgrade/internal';

/** Identifies the request that an error is about. */
export interface MemberRequest {
  /** The member, as the transport labels it. */
  readonly member: string;
  /** The request as messages show it. It never contains a password or a token. */
  readonly question: string;
}

/** The member was unreachable: the connection was refused, timed out or broke. Whether a change took effect is unknown. */
export class MemberSilent extends Error {
  override readonly name = 'MemberSilent';
  readonly asked: MemberRequest;
  readonly why: 'deadline' | 'connection';
  readonly afterMs: number;
  /** What went wrong, without naming the member. */
  readonly reason: string;

  constructor(asked: MemberRequest, why: MemberSilent['why'], afterMs: number, cause: unknown) {
    const what = why === 'deadline' ? `no answer within ${String(afterMs)} ms` : innermost(cause);
    const reason = about(asked, what);
    super(`${asked.member}: ${reason}`, { cause });
    this.reason = reason;
    this.asked = asked;
    this.why = why;
    this.afterMs = afterMs;
  }
}

/** Why a reachable member did not report its state. `no-rights`: it denied access. `learner`: it is not a voter yet and serves few requests. */
export type RefusalCause = 'no-rights' | 'learner';

/** A member whose state could not be read, with the reason. */
export interface Silence {
  readonly kind: 'silent';
  readonly because: string;
  readonly heard?: RefusalCause;
  readonly problems?: readonly MemberProblem[];
}

/** An error response from a member. Each service subclasses it to add its error code. */
export class MemberRefused extends Error {
  override readonly name: string = 'MemberRefused';
  readonly asked: MemberRequest;
  /** The member's error message, truncated to 300 characters. */
  readonly says: string;
  readonly reason: string;

  /** `says` is the member's own error text, and `shown` an optional prefix for it, such as an HTTP status. */
  constructor(asked: MemberRequest, says: string, shown = '') {
    const words = says.trim().slice(0, 300);
    const what = [shown, words || (shown === '' ? 'refused without an error message' : 'without a word')];
    const reason = about(asked, what.join(' ').trim());
    super(`${asked.member}: ${reason}`);
    this.reason = reason;
    this.asked = asked;
    this.says = words;
  }

  /** Whether the member refused because it denied access or because it is a non-voting learner; undefined otherwise. Subclasses override it. */
  get heard(): RefusalCause | undefined {
    return undefined;
  }

  /** Whether the member says that it reaches too few of its peers. Subclasses override it. */
  get lacksQuorum(): boolean {
    return false;
  }
}

/** The member's response is invalid: not JSON, with a field of the wrong type, or too long. */
export class MemberUnreadable extends Error {
  override readonly name = 'MemberUnreadable';
  readonly asked: MemberRequest;
  readonly problem: string;
  readonly reason: string;

  constructor(asked: MemberRequest, problem: string, cause?: unknown) {
    const reason = about(asked, `unreadable answer: ${problem}`);
    super(`${asked.member}: ${reason}`, { cause });
    this.reason = reason;
    this.asked = asked;
    this.problem = problem;
  }
}

function about({ question }: MemberRequest, what: string): string {
  return `${what} (${question})`;
}

/** The message of a connection error. When every address fails, Node.js throws an AggregateError without a message. */
function innermost(error: unknown): string {
  if (error instanceof AggregateError && error.errors.length > 0) return innermost(error.errors[0]);
  if (!(error instanceof Error)) return 'the connection failed';
  return error.message === '' ? error.name : error.message;
}

/** An error's message without the member's name, for callers that add the name themselves. */
export function reasonOf(error: unknown): string {
  if (error instanceof MemberSilent || error instanceof MemberRefused || error instanceof MemberUnreadable) {
    return error.reason;
  }
  return errorMessage(error);
}

/** Converts a failed request into a report that the member's state is unknown. */
export function silenceOf(error: unknown): Silence {
  const silence = { kind: 'silent', because: reasonOf(error) } as const;
  if (!(error instanceof MemberRefused)) return silence;
  if (error.lacksQuorum)
    return { ...silence, problems: [{ kind: 'no-quorum', message: `it has no quorum: "${error.says}"` }] };
  return error.heard === undefined ? silence : { ...silence, heard: error.heard };
}
