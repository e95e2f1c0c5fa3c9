import { EventEmitter, once } from 'node:events';
import { PassThrough } from 'node:stream';
import type { Operation } from '@moult/history-checker/internal';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import type { TrafficClock } from '../traffic/clock.js';
import { defaultTraffic } from '../traffic/slots.js';
import type { TrafficRecord, Withheld } from '../traffic/traffic.js';
import { describeExit, type ScriptRunner } from './scripts.js';

/** A workload has no values, so the history has this one for every key. */
export const storedValue = 'stored';

/** The time (ms) for a script's first acknowledgement, which may need a JVM and the creation of a topic. */
export const firstWriteMs = 120_000;

/** A script that has exited this often without an acknowledgement is broken, so the rehearsal does not wait any longer. */
const maxFailedStarts = 20;

/** The delay (ms) before a script that has exited starts again. */
const restartMs = 500;

/** The time (ms) in which a script can report its last acknowledgements after its input has ended. */
const drainMs = 10_000;

/** Keys are sent on schedule while fewer than this many follow the newest acknowledged one. A script thereby sets its own pace. */
const maxPending = 4;

/** Otherwise a key is sent at this interval (ms), because a script may have given up all earlier ones. */
const slowEveryMs = 250;

/** The dependencies of a {@link ScriptWriter}. */
export interface WriterParts {
  readonly runner: Pick<ScriptRunner, 'describeOutput' | 'run'>;
  readonly clock: TrafficClock;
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

/** Feeds keys to the script `workload.write`, records its acknowledgements, and restarts it if it exits. */
export class ScriptWriter {
  readonly #parts: WriterParts;
  readonly #sent = new Map<string, Sent>();
  readonly #withheld: Withheld[] = [];
  /** Emits `begun` at the first acknowledgement, or `error` if none comes. */
  readonly #events = new EventEmitter();
  readonly #abandon = new AbortController();
  readonly #running: Promise<void>;
  readonly #deadline: number;
  #input = new PassThrough();
  #newestAcknowledged = -1;
  #lastSentAt = -Infinity;
  #exits = 0;
  #lastExit = '';
  #from: number | null = null;
  #to: number | null = null;
  #cancelTick: () => void = () => undefined;

  constructor(parts: WriterParts) {
    this.#parts = parts;
    this.#deadline = parts.clock.now() + parts.longestMs;
    this.#running = this.#keepRunning();
    this.#tick();
  }

  /** Resolves at the first acknowledgement, with which the measurement begins. Safety rule: it rejects if none comes. */
  async awaitFirstWrite(): Promise<void> {
    const cancel = this.#parts.clock.after(firstWriteMs, () => this.#giveUp());
    await once(this.#events, 'begun').finally(cancel);
  }

  /** Ends the script's input, waits for its last acknowledgements, and returns the record. */
  async stop(): Promise<TrafficRecord> {
    const { clock } = this.#parts;
    const to = this.#end();
    const cancel = clock.after(drainMs, () => this.#abandon.abort());
    await this.#running.finally(cancel);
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
      scriptStatus: this.#describeScript(),
    };
  }

  #describeScript(): string {
    const times = this.#exits === 1 ? 'once' : `${String(this.#exits)} times`;
    const exits = this.#exits === 0 ? 'kept running' : `ended ${times}, and last ${this.#lastExit}`;
    return `workload.write ${exits}; ${this.#parts.runner.describeOutput('write')}`;
  }

  #giveUp(): void {
    this.#end();
    this.#events.emit('error', new Error(`No write was acknowledged: ${this.#describeScript()}`));
  }

  #end(): number {
    this.#cancelTick();
    this.#input.end();
    return (this.#to ??= this.#parts.clock.now());
  }

  #hasEnded(): boolean {
    return this.#to !== null;
  }

  async #keepRunning(): Promise<void> {
    const { runner, clock } = this.#parts;
    const { signal } = this.#abandon;
    while (!this.#hasEnded()) {
      const ended = await runner
        .run('write', { input: this.#input, onLine: (line) => this.#acknowledge(line), signal })
        .then(describeExit, (error: unknown) => `could not run (${errorMessage(error)})`);
      if (this.#hasEnded()) return;
      this.#input = new PassThrough();
      this.#exits += 1;
      this.#lastExit = ended;
      if (this.#from === null && this.#exits >= maxFailedStarts) this.#giveUp();
      await new Promise<void>((resolve) => void clock.after(restartMs, resolve));
    }
  }

  /** Safety rule: an acknowledgement counts however late it comes, and only for a key that was sent. */
  #acknowledge(line: string): boolean {
    const sent = line.startsWith('ok ') ? this.#sent.get(line.slice('ok '.length)) : undefined;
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
      this.#input.write(`${key}\n`);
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
