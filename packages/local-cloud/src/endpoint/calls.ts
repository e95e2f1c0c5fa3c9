import { createWriteStream, type WriteStream } from 'node:fs';
import { finished } from 'node:stream/promises';

/** The identity that made an API call. */
interface Caller {
  readonly accessKeyId: string;
  /** `root`, `role/<name>/<instance id>`, or the principal of a key issued by IAM or STS; undefined for an unknown key. */
  readonly principal: string | undefined;
}

/** The HTTP status of an API call and its error, if any. */
export type Outcome =
  | { readonly kind: 'ok'; readonly status: number }
  | { readonly kind: 'error'; readonly status: number; readonly code: string; readonly message: string };

/** One API call as it was seen at the endpoint; secrets are redacted. */
export interface CallRecord {
  /** The request's arrival time (ISO 8601). */
  readonly time: string;
  readonly requestId: string;
  readonly service: string;
  readonly action: string;
  readonly caller: Caller;
  readonly parameters: Readonly<Record<string, string>>;
  /**
   * The tags that the EC2 resources in the parameters had just before the call, by id. IAM's conditions depend on them. Omitted for the
   * root user, to whom no policy applies.
   */
  readonly resourceTags?: Readonly<Record<string, Readonly<Record<string, string>>>>;
  readonly handled: 'ours' | 'passed' | 'refused';
  readonly outcome: Outcome;
  readonly durationMs: number;
  /** The names of the faults that affected the call; omitted if none did. */
  readonly faults?: readonly string[];
}

/** A filter for the call log. A call must match every field that is set. */
export interface CallQuery {
  readonly service?: string;
  readonly action?: string | readonly string[];
  readonly outcome?: Outcome['kind'];
  /** The caller's access key id, or its principal as in `Caller`. */
  readonly caller?: string;
  /** Selects calls that arrived at or after this time. */
  readonly since?: Date;
  /** Selects calls that arrived before this time. It is exclusive, so adjacent ranges do not overlap. */
  readonly until?: Date;
  /** Selects calls that the fault with this name affected. */
  readonly fault?: string;
  /** Selects calls that have all of these parameter values. */
  readonly parameters?: Readonly<Record<string, string>>;
}

/** The number of calls kept in memory. The oldest are dropped first; the file keeps all of them. */
const keptCalls = 100_000;

/** Records a completed call. */
export type EndCall = (call: CallRecord) => void;

interface Entry {
  /** The call's arrival sequence number, since several calls can arrive in one millisecond. */
  readonly arrival: number;
  readonly call: CallRecord;
}

/**
 * The log of completed API calls, kept in memory for tests and as JSON lines in a file. The file is in completion order, and each line has
 * the call's arrival time.
 */
export class CallLog {
  readonly #entries: Entry[] = [];
  readonly #file: WriteStream;
  #arrivals = 0;

  constructor(path: string) {
    this.#file = createWriteStream(path, { flags: 'a', mode: 0o600 });
    // Ignore write errors, because the state directory may be removed during shutdown. The in-memory log is unaffected.
    this.#file.on('error', () => undefined);
  }

  /** Reserves a position in arrival order, and returns the function that records the call when it completes. */
  arrive(): EndCall {
    const arrival = (this.#arrivals += 1);
    return (call) => {
      const before = this.#entries.findLastIndex((other) => other.arrival < arrival);
      this.#entries.splice(before + 1, 0, { arrival, call });
      if (this.#entries.length > keptCalls) this.#entries.shift();
      this.#file.write(`${JSON.stringify(call)}\n`);
    };
  }

  /** The calls that match, in the order in which they arrived. */
  list(query: CallQuery = {}): CallRecord[] {
    return this.#entries.map(({ call }) => call).filter(matcher(query));
  }

  async close(): Promise<void> {
    this.#file.end();
    await finished(this.#file).catch(() => undefined);
  }
}

function matcher(query: CallQuery): (call: CallRecord) => boolean {
  const actions = typeof query.action === 'string' ? [query.action] : query.action;
  return (call) =>
    (query.service === undefined || call.service === query.service) &&
    actions?.includes(call.action) !== false &&
    (query.outcome === undefined || call.outcome.kind === query.outcome) &&
    (query.fault === undefined || call.faults?.includes(query.fault) === true) &&
    calledWith(call, query.parameters) &&
    calledBy(call, query.caller) &&
    arrivedWithin(call, query);
}

function calledWith({ parameters }: CallRecord, wanted: CallQuery['parameters'] = {}): boolean {
  return Object.entries(wanted).every(([name, value]) => parameters[name] === value);
}

function calledBy({ caller }: CallRecord, wanted: string | undefined): boolean {
  return wanted === undefined || caller.accessKeyId === wanted || caller.principal === wanted;
}

function arrivedWithin(call: CallRecord, { since, until }: CallQuery): boolean {
  const arrived = Date.parse(call.time);
  return (
    (since === undefined || arrived >= since.getTime()) && (until === undefined || arrived < until.getTime())
  );
}
