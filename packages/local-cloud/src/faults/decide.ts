import type { Fault, FaultKind, FaultOf, Selection } from './fault.js';
import { matchesOperation, wildcard } from './pattern.js';

/** The attributes of an API call that faults match on. */
export interface FaultyCall {
  readonly service: string;
  readonly action: string;
  /** `root`, `role/<name>/<instance id>`, or the principal of a key issued by IAM or STS. */
  readonly principal: string;
}

/** An active fault with its counters. */
export interface ArmedFault<F extends Fault = Fault> {
  readonly name: string;
  readonly fault: F;
  /** The number of calls that matched the fault. */
  readonly matched: number;
  /** The number of matching calls that the fault affected. */
  readonly hits: number;
}

/** Draws a number in [0, 1) for the named fault. Each fault has its own sequence, so faults do not affect each other's draws. */
export type DrawFor = (name: string) => number;

/** The effect of the faults on a call. */
type Fate =
  | { readonly kind: 'pass' }
  | { readonly kind: 'refuse'; readonly code: string; readonly message: string; readonly status: number }
  | { readonly kind: 'expire' }
  /** The call is executed, but its response is dropped. */
  | { readonly kind: 'lose' };

/** The outcome of all faults for one call. */
export interface Verdict {
  /** The delay before the call is executed or refused. */
  readonly delayMs: number;
  readonly fate: Fate;
  /** The names of the faults that matched the call. `hit` lists those that also affected it. */
  readonly matched: readonly string[];
  readonly hit: readonly string[];
}

/** Applies faults to a call in the order in which they were added. Delays add up, and the first fault that fails the call wins. */
export function decide(faults: readonly ArmedFault[], call: FaultyCall, draw: DrawFor): Verdict {
  const matched: string[] = [];
  const hit: string[] = [];
  let delayMs = 0;
  let fate: Fate = { kind: 'pass' };
  for (const armed of faults) {
    const { fault } = armed;
    if (fate.kind !== 'pass' || !actsOnCalls(fault) || !concerns(fault, call)) continue;
    matched.push(armed.name);
    if (!strikes(armed, () => draw(armed.name))) continue;
    hit.push(armed.name);
    delayMs += delayOf(fault, () => draw(armed.name));
    fate = fateOf(fault);
  }
  return { delayMs, fate, matched, hit };
}

/** Whether a matching fault hits this time, according to its `skip`, `count` and `percent`. */
export function strikes({ fault, matched, hits }: ArmedFault, draw: () => number): boolean {
  const { skip = 0, count = Infinity, percent = 100 }: Selection = fault;
  if (matched < skip || hits >= count) return false;
  return percent === 100 || draw() * 100 < percent;
}

type OnCall = FaultOf<'error' | 'lost-response' | 'latency' | 'expired-credentials'>;

/**
 * Where each kind of fault takes effect: `calls` in the HTTP gateway, before a request is handled, and `others` in the code for throttling,
 * launches, volumes, addresses, keys or reads.
 */
const actsOn: { readonly [K in FaultKind]: K extends OnCall['kind'] ? 'calls' : 'others' } = {
  error: 'calls',
  'lost-response': 'calls',
  latency: 'calls',
  'expired-credentials': 'calls',
  throttling: 'others',
  capacity: 'others',
  'not-offered': 'others',
  'instance-dies': 'others',
  'stuck-attach': 'others',
  'stuck-detach': 'others',
  'root-replacement': 'others',
  'late-address': 'others',
  'short-credentials': 'others',
  'tag-lag': 'others',
  'not-visible-yet': 'others',
};

function actsOnCalls(fault: Fault): fault is OnCall {
  return actsOn[fault.kind] === 'calls';
}

function concerns(fault: OnCall, call: FaultyCall): boolean {
  switch (fault.kind) {
    case 'error':
    case 'lost-response':
    case 'latency':
      return fault.operations.some((operation) => matchesOperation(operation, call));
    case 'expired-credentials':
      return fault.principal === undefined
        ? call.principal !== 'root'
        : wildcard(fault.principal).test(call.principal);
  }
}

function delayOf(fault: OnCall, draw: () => number): number {
  if (fault.kind !== 'latency') return 0;
  const { ms, maxMs = ms } = fault;
  return ms + Math.floor(draw() * (Math.max(ms, maxMs) - ms + 1));
}

function fateOf(fault: OnCall): Fate {
  switch (fault.kind) {
    case 'error':
      return refusal(fault);
    case 'lost-response':
      return { kind: 'lose' };
    case 'expired-credentials':
      return { kind: 'expire' };
    case 'latency':
      return { kind: 'pass' };
  }
}

/** AWS's server-side error codes and their HTTP statuses. */
const serverErrors: Readonly<Record<string, number>> = {
  InternalError: 500,
  InternalFailure: 500,
  ServerInternal: 500,
  RequestLimitExceeded: 503,
  ServiceUnavailable: 503,
  SlowDown: 503,
  Unavailable: 503,
};

/** AWS's messages for commonly injected error codes. */
const sentences: Readonly<Record<string, string>> = {
  RequestLimitExceeded: 'Request limit exceeded.',
  SlowDown: 'Please reduce your request rate.',
  // The throttling error of SSM and all other JSON protocol services.
  ThrottlingException: 'Rate exceeded',
  // The throttling error of IAM and STS.
  Throttling: 'Rate exceeded',
};

function refusal(fault: FaultOf<'error'>): Fate {
  const { code } = fault;
  const sentence =
    (Object.hasOwn(sentences, code) ? sentences[code] : undefined) ?? `An injected fault: ${code}.`;
  const status = fault.status ?? (Object.hasOwn(serverErrors, code) ? serverErrors[code] : undefined) ?? 400;
  return { kind: 'refuse', code, message: fault.message ?? sentence, status };
}
