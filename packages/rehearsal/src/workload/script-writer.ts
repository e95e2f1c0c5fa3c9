import { EventEmitter, once } from 'node:events';
import type { Operation } from '@moult/history-checker/internal';
import { defaultTraffic, type TrafficRecord, type Withheld } from '@moult/operator/internal/traffic';
import { RunningScript, type ScriptParts } from './running-script.js';

/** A workload has no values, so the history has this one for every key. */
export const storedValue = 'stored';

/** The time (ms) for a script's first acknowledgement, which may need a JVM and the creation of a topic. */
export const firstWriteMs = 120_000;

/** A script that has exited this often without an acknowledgement is broken, so the rehearsal does not wait any longer. */
const maxFailedStarts = 20;

/** Keys are sent on schedule while fewer than this many follow the newest acknowledged one. A script thereby sets its own pace. */
const maxPending = 4;

/** Otherwise a key is sent at this interval (ms), because a script may have given up all earlier ones. */
const slowEveryMs = 250;

/** The dependencies of a {@link ScriptWriter}. */
export interface WriterParts extends Pick<ScriptParts, 'clock' | 'runner'> {
  /** The prefix of all keys. */
  readonly prefix: string;
  /** Keys are sent for at most this long (ms), because all are kept in memory. */
  readonly longestMs: number;
  readonly onAcknowledged: () => void;
}

/** A key that was sent, and the time of its acknowledgement. */
interface Sent {
  readonly number: number;
  readonly start: number;
  end?: number;
}

/** Feeds keys to the script `workload.write`, and records its acknowledgements. */
export class ScriptWriter {
  readonly #parts: WriterParts;
  readonly #sent = new Map<string, Sent>();
  readonly #withheld: Withheld[] = [];
  /** Emits `begun` at the first acknowledgement, or `error` if none comes. */
  readonly #events = new EventEmitter();
  readonly #script: RunningScript;
  readonly #deadline: number;
  #newestAcknowledged = -1;
  #lastSentAt = -Infinity;
  #from: number | null = null;
  #to: number | null = null;
  #cancelTick: () => void = () => undefined;

  constructor(parts: WriterParts) {
    this.#parts = parts;
    this.#deadline = parts.clock.now() + parts.longestMs;
    this.#script = new RunningScript('write', {
      ...parts,
      onAcknowledged: (key) => this.#acknowledge(key),
      onExit: (exits) => {
        if (this.#from === null && exits >= maxFailedStarts) this.#giveUp();
      },
    });
    this.#tick();
  }

  /** Resolves at the first acknowledgement, with which the measurement begins. Safety rule: it rejects if none comes. */
  async awaitFirstWrite(): Promise<void> {
    const cancel = this.#parts.clock.after(firstWriteMs, () => this.#giveUp());
    await once(this.#events, 'begun').finally(cancel);
  }

  /** Ends the script's input, waits for its last acknowledgements, and returns the record. */
  async stop(): Promise<TrafficRecord> {
    const to = this.#end();
    await this.#script.stop();
    const from = this.#from ?? to;
    const operations = [...this.#sent].map(([key, sent]) => toOperation(key, sent));
    const count = operations.filter(({ start }) => start >= from).length;
    // Half of the slowest pace, as for other clients.
    const minimumPerSecond = 1000 / slowEveryMs / 2;
    return {
      schedule: { from, to, everyMs: Math.max(1, (to - from) / Math.max(1, count)), minimumPerSecond },
      operations,
      groups: new Map(),
      withheld: this.#withheld,
      scriptStatus: this.#script.describe(),
    };
  }

  #giveUp(): void {
    this.#end();
    this.#events.emit('error', new Error(`No write was acknowledged: ${this.#script.describe()}`));
  }

  #end(): number {
    this.#cancelTick();
    this.#script.endInput();
    return (this.#to ??= this.#parts.clock.now());
  }

  /** Safety rule: an acknowledgement counts however late it comes, and only for a key that was sent. */
  #acknowledge(key: string): boolean {
    const sent = this.#sent.get(key);
    if (sent === undefined) return false;
    if (sent.end !== undefined) return true;
    sent.end = this.#parts.clock.now();
    this.#newestAcknowledged = Math.max(this.#newestAcknowledged, sent.number);
    this.#from ??= sent.end;
    this.#events.emit('begun');
    this.#parts.onAcknowledged();
    return true;
  }

  #tick(): void {
    const { clock, prefix } = this.#parts;
    const now = clock.now();
    if (now >= this.#deadline) {
      this.#end();
      return;
    }
    const number = this.#sent.size;
    if (number - this.#newestAcknowledged <= maxPending || now - this.#lastSentAt >= slowEveryMs) {
      const key = `${prefix}${String(number).padStart(7, '0')}`;
      this.#sent.set(key, { number, start: now });
      this.#lastSentAt = now;
      this.#script.send(key);
    } else {
      // Safety rule: without this entry, the wait would count as a stall of this process, which excuses a write pause.
      this.#withheld.push({ at: now, kind: 'write', group: 'all' });
    }
    this.#cancelTick = clock.after(defaultTraffic.writeEveryMs, () => this.#tick());
  }
}

function toOperation(key: string, { start, end }: Sent): Operation {
  const write = { client: 'workload.write', kind: 'write', key, value: storedValue, start } as const;
  return end === undefined ? { ...write, outcome: 'unknown' } : { ...write, outcome: 'ok', end };
}
