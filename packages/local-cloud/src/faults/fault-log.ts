import type { MachineFaultKind } from './machine-fault.js';
import { timestamp, type Clock } from '../model/clock.js';
import type { FaultKind } from './fault.js';

/** One effect of an injected fault. */
export interface FaultEvent {
  /** The time of the event (ISO 8601). */
  readonly time: string;
  readonly fault: string;
  readonly kind: FaultKind | MachineFaultKind;
  /** The affected action or resource. */
  readonly what: string;
}

/** The number of events kept in memory. The oldest are dropped first. */
const keptEvents = 10_000;

/** The shared event log of API faults and machine faults. */
export class FaultLog {
  readonly #events: FaultEvent[] = [];
  readonly #clock: Clock;
  #forgotten = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  record(event: Omit<FaultEvent, 'time'>): void {
    this.#events.push({ time: timestamp(this.#clock.now()), ...event });
    if (this.#events.length <= keptEvents) return;
    this.#events.shift();
    this.#forgotten += 1;
  }

  /** The number of older events that were dropped. */
  get forgotten(): number {
    return this.#forgotten;
  }

  /** Returns the retained events, oldest first. */
  list(): readonly FaultEvent[] {
    return [...this.#events];
  }
}
