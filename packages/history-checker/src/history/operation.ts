/** The value of a key; `null` means that the key is absent. */
export type Value = string | null;

/** The fields common to all requests. Times are milliseconds of one monotonic clock and may be fractional. */
interface RequestFields {
  readonly client: string;
  readonly key: string;
  /** The scheduled send time; earlier than `start` if the client was delayed. */
  readonly due?: number | undefined;
  /** When the request was sent. */
  readonly start: number;
}

/** The service answered at `end`. */
interface Answered {
  readonly outcome: 'ok';
  readonly end: number;
}

/** The request certainly had no effect and read nothing, for example because the connection was refused. */
interface Failed {
  readonly outcome: 'failed';
  readonly end?: number | undefined;
}

/** The outcome is unknown: the request may take effect at any time after `start`, even after `end`, or never. */
interface Unknown {
  readonly outcome: 'unknown';
  /** When the client gave up waiting. */
  readonly end?: number | undefined;
}

/** A consistent read; `returned` is the value read. */
export type Read = RequestFields & { readonly kind: 'read' } & (
    | (Answered & { readonly returned: Value })
    | Failed
    | Unknown
  );

/** An unconditional write; `value: null` deletes the key. */
export type Write = RequestFields & { readonly kind: 'write'; readonly value: Value } & (
    | Answered
    | Failed
    | Unknown
  );

/**
 * Writes `value` only if the key has the value `expected`; `returned` reports whether it did. A `false` result is also an observation: the
 * key had another value at some instant between start and end.
 */
export type CompareAndSet = RequestFields & {
  readonly kind: 'compare-and-set';
  readonly expected: Value;
  readonly value: Value;
} & ((Answered & { readonly returned: boolean }) | Failed | Unknown);

/** One client request and its outcome. */
export type Operation = Read | Write | CompareAndSet;

/** The operations of all clients, in any order. */
export interface History {
  /** The values of keys before the first operation. An unlisted key was absent. */
  readonly initial: ReadonlyMap<string, Value>;
  readonly operations: readonly Operation[];
}

/** Whether the service acknowledged that it wrote this operation's value. */
export function isAcknowledgedWrite(operation: Operation): operation is (Write | CompareAndSet) & Answered {
  if (operation.outcome !== 'ok' || operation.kind === 'read') return false;
  return operation.kind === 'write' || operation.returned;
}
