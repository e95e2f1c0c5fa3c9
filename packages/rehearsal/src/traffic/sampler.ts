import { graceMs, runWithDeadline, type TrafficClock } from '@moult/operator/internal/traffic';
import type { Answer, QuorumAnswer, QuorumProbe, Sampling } from '@moult/service';

/** One query and its result. Times are milliseconds of the given clock. */
export interface QuorumSample {
  readonly node: string;
  readonly asked: number;
  readonly answered: number;
  readonly answer:
    | ({ readonly kind: 'answered' } & QuorumAnswer)
    | { readonly kind: 'silent'; readonly because: string }
    /** The polling process itself stalled past the deadline. The member may have responded in time, so its state is unknown. */
    | { readonly kind: 'not-sampled'; readonly because: string };
}

/** How members are sampled. */
export interface SamplerSettings extends Sampling {
  /** The maximum number of samples, limited because all are kept in memory until they are summarised. */
  readonly mostSamples: number;
}

/** Ten samples a second detect an absence of 200 ms. 300,000 samples cover nearly three hours for three members. */
export const defaultSampling: SamplerSettings = { everyMs: 100, deadlineMs: 1_000, mostSamples: 300_000 };

/** A deadline that fires this late (ms) indicates a stall in this process, not a slow member. */
const stallMs = 50;

/** Queries every member directly on a fixed schedule. A pending query does not delay the next one. */
export class Sampler {
  readonly #probes: readonly QuorumProbe[];
  readonly #clock: TrafficClock;
  readonly #settings: SamplerSettings;
  readonly #samples: QuorumSample[] = [];
  readonly #inFlight = new Set<Promise<void>>();
  readonly #from: number;
  #rounds = 0;
  #asked = 0;
  #forget: () => void = () => undefined;

  constructor(
    probes: readonly QuorumProbe[],
    clock: TrafficClock,
    settings: SamplerSettings = defaultSampling,
  ) {
    this.#probes = probes;
    this.#clock = clock;
    this.#settings = settings;
    this.#from = clock.now();
    this.#tick();
  }

  /** Stops sampling and waits for pending queries, at most one deadline. Returns the samples in query order. */
  async stop(): Promise<readonly QuorumSample[]> {
    this.#forget();
    await Promise.all(this.#inFlight);
    return [...this.#samples].sort((a, b) => a.asked - b.asked);
  }

  #tick(): void {
    if (this.#asked + this.#probes.length > this.#settings.mostSamples) return;
    for (const quorumProbe of this.#probes) this.#takeSample(quorumProbe);
    const { everyMs } = this.#settings;
    const now = this.#clock.now();
    // Rounds missed while this process was stalled are skipped: the past cannot be sampled.
    this.#rounds = Math.max(this.#rounds + 1, Math.floor((now - this.#from) / everyMs));
    const wait = Math.max(0, this.#from + this.#rounds * everyMs - now);
    this.#forget = this.#clock.after(wait, () => {
      this.#tick();
    });
  }

  #takeSample(quorumProbe: QuorumProbe): void {
    this.#asked += 1;
    const under = this.#sample(quorumProbe).finally(() => this.#inFlight.delete(under));
    this.#inFlight.add(under);
  }

  async #sample(quorumProbe: QuorumProbe): Promise<void> {
    const asked = this.#clock.now();
    const { deadlineMs } = this.#settings;
    const said = await runWithDeadline(this.#clock, deadlineMs, (signal) => quorumProbe.look(signal));
    const answered = this.#clock.now();
    this.#samples.push({
      node: quorumProbe.node,
      asked,
      answered,
      answer: this.#answerOf(said, answered - asked),
    });
  }

  /**
   * Classifies a query's result. A timeout that fired late counts as not sampled instead of unreachable, because after a stall of this
   * process, timers fire before pending responses are read.
   */
  #answerOf(said: Answer<QuorumAnswer>, tookMs: number): QuorumSample['answer'] {
    if (said.kind === 'ok') return { kind: 'answered', ...said.result };
    const lateMs = tookMs - this.#settings.deadlineMs - graceMs;
    if (lateMs <= stallMs) return { kind: 'silent', because: said.because };
    return {
      kind: 'not-sampled',
      because: `the sampler stalled: its deadline fired ${lateMs.toFixed(0)} ms late`,
    };
  }
}
