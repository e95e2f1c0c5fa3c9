import { setTimeout as sleep } from 'node:timers/promises';
import { nodeOfSubject, type RunEvent } from '@moult/rolling-upgrade/internal';
import type { MarkerWrites, RequestLimits } from '@moult/service';

/** A command that takes longer than this (ms), without its round trips, is too expensive to run twice per second. */
const slowCommandMs = 300;
/** The rest after a slow command, as a multiple of its duration, so that it runs for an eighth of the time. */
const restFactor = 7;
/** The longest rest (ms). With more, a node could be replaced between two writes. */
const maxRestMs = 30_000;
/** There is no rest during these steps and for `afterMs` (ms) after them, because they cause the elections that pause writes. */
const critical = { steps: ['hand-over', 'take-down'], afterMs: 10_000 };
/** The number of recent writes from which a command's start-up time is estimated. It changes with the node's load and version. */
const sampleSize = 5;

/**
 * Sends a service's marker as a test write, through any member that accepts it. It also provides the clock that gaps are measured on, which
 * omits the start-up time of a slow command and the rest after an acknowledged one.
 */
export class MarkerWriter {
  /** The most time (ms) that the clock has omitted between two acknowledged writes. A shorter pause can be missed. */
  resolutionMs = 0;
  readonly #writes: MarkerWrites;
  readonly #travelMs: () => number;
  readonly #clients = new Map<string, Awaited<ReturnType<MarkerWrites['open']>>>();
  #nodes: readonly string[];
  #durations: readonly number[] = [];
  #restMs = 0;
  #criticalUntil = 0;
  #isActive = false;
  #isFailing = false;
  #stopped: string | null = null;
  #attempt: { readonly node: string; readonly cancel: AbortController } | undefined;
  #clock = { readAt: 0, countedMs: 0, omittedMs: 0, omitUntil: Infinity };

  /** `travelMs` is the time that a write spends on the network. */
  constructor(writes: MarkerWrites, nodes: readonly string[], travelMs: () => number) {
    this.#writes = writes;
    this.#nodes = nodes;
    this.#travelMs = travelMs;
  }

  /** Follows the run. Writes are sent only during the steps of nodes, because calls around the run may create and delete the marker's topic. */
  follow(event: RunEvent): void {
    const fact = event.kind === 'recorded' ? event.entry.fact : undefined;
    const current = event.kind === 'waiting' ? event.waits[0] : fact;
    if (current === undefined || !('step' in current)) return;
    const node = nodeOfSubject(current.subject);
    this.#isActive = node !== null;
    this.#criticalUntil = critical.steps.includes(current.step)
      ? Infinity
      : Math.min(this.#criticalUntil, performance.now() + critical.afterMs);
    if (current.step !== 'take-down' || this.#stopped === node) return;
    // A write to the stopped member would wait for its whole timeout, while the cluster is available.
    this.#stopped = node;
    this.#nodes = this.#nodes.toSorted((a, b) => Number(a === node) - Number(b === node));
    if (this.#attempt?.node === node) this.#attempt.cancel.abort();
  }

  /** Reads the clock (ms). */
  now(): number {
    const [clock, time] = [this.#clock, performance.now()];
    const countedMs = Math.max(0, time - Math.max(clock.readAt, clock.omitUntil));
    clock.countedMs += countedMs;
    clock.omittedMs += time - clock.readAt - countedMs;
    clock.readAt = time;
    return clock.countedMs;
  }

  /** Waits until the next write is due. Resolves to whether the clock has omitted the wait. */
  async rest(signal: AbortSignal): Promise<boolean> {
    // A write that has never worked is no pause, so it is not repeated at full speed.
    const isPaused = this.#isFailing && this.#durations.length > 0;
    const dueAt = performance.now() + (isPaused ? 0 : this.#restMs);
    const isResting = (time: number): boolean => time < dueAt && time >= this.#criticalUntil;
    while (!this.#isActive || isResting(performance.now())) {
      if (!this.#isActive) this.#omit(Infinity);
      await sleep(100, undefined, { signal });
    }
    return this.#clock.omitUntil === Infinity;
  }

  /** Tries each member once, beginning with the one that accepted the last write. Rejects if none accepts it. */
  async write({ signal }: RequestLimits = {}): Promise<void> {
    const began = performance.now();
    for (const node of this.#nodes) {
      signal?.throwIfAborted();
      const cancel = new AbortController();
      this.#attempt = { node, cancel };
      if (await this.#writeThrough(node, AbortSignal.any([cancel.signal, signal ?? cancel.signal]))) return;
      this.#clients.delete(node);
    }
    this.#isFailing = true;
    this.#omit(0);
    if (this.#durations.length === 0) this.#pace((performance.now() - began) / this.#nodes.length);
    throw new Error('no member accepted the write');
  }

  async #writeThrough(node: string, signal: AbortSignal): Promise<boolean> {
    // Once every member has failed a write, all time counts until one is acknowledged.
    const omitsStart = this.#restMs > 0 && !this.#isFailing;
    try {
      this.#omit(omitsStart ? Infinity : 0);
      const write = this.#clients.get(node) ?? (await this.#writes.open(node, signal));
      if (write === null) return false;
      this.#clients.set(node, write);
      this.#omit(omitsStart ? lowerMedian(this.#durations) : 0);
      const began = performance.now();
      await write(signal);
      this.#recordSuccess(node, performance.now() - began);
      return true;
    } catch {
      return false;
    }
  }

  #recordSuccess(node: string, tookMs: number): void {
    const isFirst = this.#durations.length === 0;
    this.#isFailing = false;
    this.#nodes = [node, ...this.#nodes.filter((other) => other !== node)];
    this.#durations = [...this.#durations, tookMs].slice(-sampleSize);
    this.#pace(Math.min(...this.#durations));
    this.#omit(this.#restMs > 0 ? Infinity : 0);
    const omittedMs = isFirst ? 0 : this.#clock.omittedMs;
    this.resolutionMs = Math.round(Math.max(this.resolutionMs, this.#restMs, omittedMs));
    this.#clock.omittedMs = 0;
  }

  #pace(tookMs: number): void {
    const costMs = this.#writes.isCommand ? tookMs - this.#travelMs() : 0;
    this.#restMs = costMs > slowCommandMs ? Math.min(maxRestMs, restFactor * costMs) : 0;
  }

  #omit(ms: number): void {
    this.now();
    this.#clock.omitUntil = this.#clock.readAt + ms;
  }
}

function lowerMedian(values: readonly number[]): number {
  return values.toSorted((a, b) => a - b)[Math.floor((values.length - 1) / 2)] ?? 0;
}
