import { readFileSync } from 'node:fs';
import type { TrafficClock } from '@moult/operator/internal/traffic';
import { DiskProbe } from './disk-probe.js';
import { type Sought, ThreadFinder } from './find-threads.js';
import { Schedstat, ThreadWaits } from './thread-waits.js';
import { type HostLoad, parties, type Wait } from './waits.js';

/** The settings for measuring the host's load. */
export interface HostOrder {
  readonly engine: number;
  readonly programs: readonly string[];
  /** A folder on the disk of the volumes; null on AWS, where that disk is elsewhere. */
  readonly disk: string | null;
}

/**
 * Interval between readings of the threads' CPU wait times (ms). Each reads about sixty small files in /proc, which costs under 1 % of a
 * CPU.
 */
const everyMs = 100;

/** Interval between scans of /proc for the threads to measure (ms). A scan costs more than reading their CPU wait times. */
const searchMs = 1_000;

/** A timer that is this late (ms), beyond any wait for a CPU, indicates that the whole host stalled. */
const lateMs = 20;

/** Measures how long the processes that serve a request wait for the host's CPU and disk, until it is stopped. */
export class HostWatch {
  readonly #order: HostOrder;
  readonly #clock: TrafficClock;
  readonly #finder = new ThreadFinder();
  readonly #threads: ThreadWaits;
  readonly #disk: DiskProbe | null;
  /** This thread's schedstat; null without procfs. */
  readonly #own: Schedstat | null;
  readonly #waits: Wait[] = [];
  readonly #measured = new Set<string>();
  readonly #began: { readonly at: number; readonly stalledMs: number | null };
  #machines: Sought['machines'] = new Map();
  #searched = -Infinity;
  #last: { readonly at: number; readonly busyMs: number | null };
  #forget: () => void = () => undefined;

  constructor(order: HostOrder, clock: TrafficClock) {
    this.#order = order;
    this.#clock = clock;
    const at = clock.now();
    this.#began = { at, stalledMs: readStalledMs() };
    this.#own = openOwnSchedstat();
    this.#last = { at, busyMs: this.#busyMs() };
    this.#threads = new ThreadWaits(at);
    this.#disk = order.disk === null ? null : new DiskProbe(order.disk, clock);
    this.#tick();
  }

  /** Updates the mapping of containers to nodes. */
  set machines(machines: Sought['machines']) {
    this.#machines = machines;
    this.#searched = -Infinity;
  }

  async stop(): Promise<HostLoad> {
    this.#forget();
    this.#read();
    this.#threads[Symbol.dispose]();
    this.#own?.[Symbol.dispose]();
    this.#waits.push(...((await this.#disk?.stop()) ?? []));
    const { at, stalledMs: before } = this.#began;
    const after = readStalledMs();
    return {
      measured: [...this.#measured, ...(this.#disk === null ? [] : [parties.disk])],
      waits: this.#waits,
      pressure: before === null || after === null ? null : (after - before) / (this.#clock.now() - at),
    };
  }

  #tick(): void {
    this.#read();
    this.#forget = this.#clock.after(everyMs, () => {
      this.#tick();
    });
  }

  #read(): void {
    const now = this.#clock.now();
    this.#waits.push(...this.#threads.read(now), ...this.#standstill(now));
    if (now - this.#searched < searchMs) return;
    this.#searched = now;
    const { engine, programs } = this.#order;
    const found = this.#finder.find({ engine, clients: process.pid, machines: this.#machines, programs });
    for (const who of found.values()) this.#measured.add(who);
    this.#threads.follow(found);
  }

  /** Detects a stall of the whole host: a time in which this process neither ran nor waited for a CPU, although its 100 ms timer was due. */
  #standstill(to: number): readonly Wait[] {
    const busyMs = this.#busyMs();
    const { at: from, busyMs: before } = this.#last;
    this.#last = { at: to, busyMs };
    if (busyMs === null || before === null) return [];
    const ms = to - from - (busyMs - before) - everyMs;
    return ms > lateMs ? [{ who: parties.host, from, to, ms }] : [];
  }

  /** How long this thread has run or waited for a CPU (ms). */
  #busyMs(): number | null {
    const own = this.#own?.read() ?? null;
    return own === null ? null : own.ranMs + own.waitedMs;
  }
}

function openOwnSchedstat(): Schedstat | null {
  try {
    return new Schedstat(`/proc/self/task/${process.pid}/schedstat`);
  } catch {
    return null;
  }
}

/**
 * The total time in which some task on this host waited for a CPU (ms); null if the kernel does not report it. The kernel's total is in
 * microseconds: https://docs.kernel.org/accounting/psi.html
 */
function readStalledMs(): number | null {
  const [, total] = /^some .*total=(\d+)/m.exec(readTextOrEmpty('/proc/pressure/cpu')) ?? [];
  return total === undefined ? null : Number(total) / 1000;
}

function readTextOrEmpty(file: string): string {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    return '';
  }
}
