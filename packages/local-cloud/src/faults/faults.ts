import { createHash } from 'node:crypto';
import type { Clock } from '../model/clock.js';
import { seeded, type Random } from '../model/random.js';
import { pass, type Buckets, type LimitedCall } from './buckets.js';
import { decide, strikes, type ArmedFault, type FaultyCall, type Verdict } from './decide.js';
import type { Fault, FaultKind, FaultOf } from './fault.js';
import { FaultLog, type FaultEvent } from './fault-log.js';
import { FaultNames } from './fault-names.js';
import { Holds, letGo, type Hold } from './holds.js';
import { parseFault } from './parse-fault.js';

/** An active API fault and its counters. */
export interface FaultStatus {
  readonly name: string;
  readonly fault: Fault;
  /** The number of calls, launches, attachments and so on that matched. */
  readonly matched: number;
  /** The number of matches that the fault affected. */
  readonly hits: number;
  /** The operations that the fault is currently blocking. */
  readonly holding: readonly string[];
}

/** A fault that has just hit a call or resource. */
export interface Struck<K extends FaultKind> {
  readonly name: string;
  readonly fault: FaultOf<K>;
}

/** The dependencies of {@link Faults}. */
export interface FaultParts {
  readonly seed: number;
  readonly clock: Clock;
  /** Aborted when the cloud stops, which releases all blocked operations. */
  readonly signal: AbortSignal;
}

interface Armed extends ArmedFault {
  matched: number;
  hits: number;
  readonly random: Random;
  readonly holds: Holds;
  /** The token buckets of a throttling fault. */
  buckets: Buckets;
}

/** The maximum number of active faults. More than this suggests a bug in a loop. */
const maxFaults = 1000;

/** Stores a cloud's API faults and counts their hits. Their effects are decided in `decide.ts` and `buckets.ts`. */
export class Faults {
  /** The names in use, shared with the machine faults. */
  readonly names: FaultNames = new FaultNames();
  readonly #armed = new Map<string, Armed>();
  readonly #log: FaultLog;
  readonly #parts: FaultParts;

  constructor(parts: FaultParts) {
    this.#parts = parts;
    this.#log = new FaultLog(parts.clock);
    parts.signal.addEventListener('abort', () => {
      for (const { holds } of this.#armed.values()) holds.releaseAll();
    });
  }

  /** Adds a fault. Throws a TypeError that names the field if the fault is invalid or its name is taken. */
  add(given: Fault): FaultStatus {
    const fault = parseFault(given);
    const { seed, clock, signal } = this.#parts;
    if (this.#armed.size >= maxFaults) throw new TypeError(`There are ${maxFaults} faults already.`);
    const name = this.names.take(fault.name, fault.kind);
    // Give each fault its own random sequence, seeded by its name, so that adding or removing a fault does not change which calls the
    // others hit.
    const random = seeded(seed ^ createHash('sha256').update(name).digest().readUInt32LE(0));
    const armed: Armed = {
      name,
      fault,
      matched: 0,
      hits: 0,
      random,
      holds: new Holds(clock, signal),
      buckets: new Map(),
    };
    this.#armed.set(name, armed);
    return statusOf(armed);
  }

  /** Removes a fault and releases the operations that it blocks. Returns false if no fault has that name. */
  remove(name: string): boolean {
    const armed = this.#armed.get(name);
    if (armed === undefined) return false;
    this.#armed.delete(name);
    this.names.free(name);
    armed.holds.releaseAll();
    return true;
  }

  /** The faults in the order in which they were added. */
  list(): readonly FaultStatus[] {
    return [...this.#armed.values()].map(statusOf);
  }

  /** Returns the last 10,000 fault events, oldest first. */
  events(): readonly FaultEvent[] {
    return this.#log.list();
  }

  /** The number of older events that were dropped, so that callers can tell that the list is incomplete. */
  get forgottenEvents(): number {
    return this.#log.forgotten;
  }

  /** Applies all faults except throttling to a call, and records the hits. */
  judge(call: FaultyCall): Verdict {
    const verdict = decide([...this.#armed.values()], call, (name) => this.#armed.get(name)?.random() ?? 0);
    for (const name of verdict.matched) this.#count(name, verdict.hit.includes(name));
    for (const name of verdict.hit) this.#note(name, `${call.service}:${call.action}`);
    return verdict;
  }

  /**
   * Returns the name of the throttling fault that refuses a request, if any. Each such fault has its own buckets, and the request takes
   * tokens from all of them or from none.
   */
  throttle(call: LimitedCall): string | undefined {
    const limiting = [...this.#armed.values()].flatMap((armed) =>
      armed.fault.kind === 'throttling'
        ? [{ armed, passage: pass(armed.buckets, call, armed.fault.scale ?? 1) }]
        : [],
    );
    const refusing = limiting.find(({ passage }) => !passage.allowed);
    for (const { armed, passage } of limiting) {
      this.#count(armed.name, armed === refusing?.armed);
      if (refusing === undefined) armed.buckets = passage.buckets;
    }
    if (refusing === undefined) return undefined;
    const { armed, passage } = refusing;
    this.#note(armed.name, `ec2:${call.action}, bucket ${passage.short ?? ''} is empty`);
    return armed.name;
  }

  /** Returns the first fault of a kind that hits, and records the hit. */
  strike<K extends FaultKind>(
    kind: K,
    concerns: (fault: FaultOf<K>) => boolean,
    what: string,
  ): Struck<K> | undefined {
    for (const one of this.#of(kind)) {
      if (concerns(one.fault) && this.#hits(one.name, what)) return one;
    }
    return undefined;
  }

  /** Returns every fault of a kind that hits, and records each hit. */
  strikeAll<K extends FaultKind>(
    kind: K,
    concerns: (fault: FaultOf<K>) => boolean,
    what: string,
  ): readonly Struck<K>[] {
    return this.#of(kind).filter(({ name, fault }) => concerns(fault) && this.#hits(name, what));
  }

  /** Blocks an operation until the fault is removed, `seconds` have passed or the cloud stops. */
  hold(name: string, what: string, seconds: number | undefined): Hold {
    return this.#armed.get(name)?.holds.keep(what, seconds) ?? letGo;
  }

  /** Adds a machine fault's event to the shared log. */
  record(event: Omit<FaultEvent, 'time'>): void {
    this.#log.record(event);
  }

  /** Decides whether a matching fault hits this time, and updates its counters and the log. */
  #hits(name: string, what: string): boolean {
    const armed = this.#armed.get(name);
    if (armed === undefined) return false;
    const struck = strikes(armed, armed.random);
    this.#count(name, struck);
    if (struck) this.#note(name, what);
    return struck;
  }

  #of<K extends FaultKind>(kind: K): Struck<K>[] {
    return [...this.#armed.values()].flatMap(({ name, fault }) =>
      fault.kind === kind ? [{ name, fault: fault as FaultOf<K> }] : [],
    );
  }

  #count(name: string, hit: boolean): void {
    const armed = this.#armed.get(name);
    if (armed === undefined) return;
    armed.matched += 1;
    if (hit) armed.hits += 1;
  }

  #note(fault: string, what: string): void {
    const kind = this.#armed.get(fault)?.fault.kind;
    if (kind !== undefined) this.#log.record({ fault, kind, what });
  }
}

function statusOf({ name, fault, matched, hits, holds }: Armed): FaultStatus {
  return { name, fault, matched, hits, holding: holds.list() };
}
