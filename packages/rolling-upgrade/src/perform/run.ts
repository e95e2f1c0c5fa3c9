import { decide } from '../decide/decide.js';
import type { Decision, Wait, Watch } from '../decide/decision.js';
import { pauseMs } from '../decide/pause.js';
import { applyMemberMs } from '../decide/raise-member-timeout.js';
import { keyOf, nodesOut, type Situation } from '../decide/site.js';
import { IllegalFact } from '../journal/illegal-fact.js';
import type { Held } from '../journal/lease.js';
import type { Fact } from '../journal/fact.js';
import { notYet } from '../journal/verdict.js';
import { errorMessage } from '../model/error-message.js';
import { maxAgeMs } from '../model/max-age.js';
import type { Observation } from '../model/observation.js';
import type { Plan } from '../plan/plan.js';
import { act } from './act.js';
import { CheckRunner } from './check-runner.js';
import type { RunEnd, RunEvent } from './events.js';
import { continueAbort, factOf } from './fact-of.js';
import { renewLeaseForObservation } from './hold-lease.js';
import { type LastAnswer, repeatsRejectedAttach, tooOld, withAnswer } from './last-answer.js';
import { buildObservationEvent } from './observation-event.js';
import { Monitor } from './monitor.js';
import { notifyStop } from './notify-stop.js';
import { observeRun } from './observe-run.js';
import type { Outcome } from './outcome.js';
import type { Ports } from './ports.js';
import { Recorder } from './recorder.js';
import { toRunEnd } from './run-end.js';
import type { RunRequest } from './run-request.js';
import { WaveTurns } from './wave-turns.js';

/** How many consecutive observations may fail. That takes about a minute, which outlasts a brief outage. */
const maxFailedObservations = 60;

/** The limit of decisions per observation, as a guard against endless loops. No plan has nearly as many steps that pass at once. */
const maxDecisionsPerObservation = 100_000;

/**
 * Executes a plan, or resumes an interrupted one. Each cycle observes, decides, journals the intention, checks the lease, makes the call
 * and journals the result. It yields progress events, and never prints, prompts or exits. It is always safe to run again.
 */
export async function* run(ports: Ports, request: RunRequest): AsyncGenerator<RunEvent, RunEnd> {
  const leaseMs = request.plan?.settings.leaseMs ?? request.leaseMs ?? 60_000;
  const answer = await ports.lease.acquire(request.holder, leaseMs);
  if (answer.kind === 'taken') return { kind: 'busy', by: answer.by, until: answer.until };
  const going = new Run(ports, request, answer.held);
  try {
    return yield* going.begin();
  } finally {
    going.checks.cancel();
    // An unreleased lease expires by itself, so this error must not hide the run's result.
    await ports.lease.release(going.held).catch(() => undefined);
  }
}

class Run {
  held: Held;
  readonly checks: CheckRunner;
  readonly #ports: Ports;
  readonly #request: RunRequest;
  readonly #recorder: Recorder;
  readonly #turns = new WaveTurns();
  readonly #monitor = new Monitor();
  #observingMs = 0;
  #watch: Watch = {};
  /** The number of waits since the last journal entry, for the polling backoff. */
  #pauses = 0;
  readonly #lastAnswers = new Map<string, LastAnswer>();

  constructor(ports: Ports, request: RunRequest, held: Held) {
    this.#ports = ports;
    this.#request = request;
    this.held = held;
    this.checks = new CheckRunner(ports.checks ?? [], ports.clock);
    this.#recorder = new Recorder(ports, request.holder);
  }

  async *begin(): AsyncGenerator<RunEvent, RunEnd> {
    await this.#recorder.catchUp();
    const { plan } = this.#request;
    const stored = this.#recorder.progress.plan;
    if (stored === null && plan === null)
      return { kind: 'blind', because: 'the journal is empty and no plan was given' };
    if (stored !== null && plan !== null && stored.hash !== plan.hash)
      return { kind: 'other-plan', hash: stored.hash };
    if (stored === null && plan !== null) {
      const end = yield* this.#record({ kind: 'plan-accepted', plan });
      if (end !== 'again') return end;
    }
    return yield* this.#attach();
  }

  async *#attach(): AsyncGenerator<RunEvent, RunEnd> {
    const { progress } = this.#recorder;
    const { phase } = progress;
    if (phase.kind === 'finished') return phase;
    if (phase.kind === 'halted' && !this.checks.owesNotification(progress)) return phase;
    const attached = yield* this.#record({ kind: 'runner-attached', epoch: this.held.epoch });
    if (attached !== 'again') return attached;
    const end = phase.kind === 'halted' ? phase : yield* this.#runLoop();
    const idle = (): Promise<unknown> =>
      this.#ports.clock.sleep(this.#plan().settings.pollMs).then(() => this.#checkOwnership());
    yield* notifyStop(end, { checks: this.checks, recorder: this.#recorder, stop: this.#request.stop, idle });
    return end;
  }

  async *#runLoop(): AsyncGenerator<RunEvent, RunEnd> {
    let blind = 0;
    let observation: Observation | undefined;
    for (;;) {
      if (this.#request.stop.wish() === 'now') return { kind: 'interrupted', at: 'now' };
      let end: RunEnd | 'again';
      try {
        const overtaken = await this.#checkOwnership();
        if (overtaken !== null) return overtaken;
        const { progress } = this.#recorder;
        if (progress.memberMs !== undefined) this.#ports.setMemberMs?.(progress.memberMs);
        observation = await observeRun(this.#ports, { plan: this.#plan(), progress }, observation);
        this.#observingMs = this.#ports.clock.now() - observation.at;
        yield buildObservationEvent({ plan: this.#plan(), progress, observation });
        end = yield* this.#decideOn(observation);
        blind = 0;
      } catch (cause) {
        blind += 1;
        // Retrying cannot fix an inconsistent journal.
        if (cause instanceof IllegalFact) throw cause;
        // A failed observation resets every count of consecutive successful observations.
        this.#watch = {};
        const because = errorMessage(cause);
        if (blind > maxFailedObservations) return { kind: 'blind', because };
        yield { kind: 'blind', at: this.#ports.clock.now(), because };
        // With no node down, a stop request need not wait for a successful observation.
        if (this.#request.stop.wish() === 'safe-point' && !this.#hasNodeOut())
          return { kind: 'interrupted', at: 'safe-point' };
        await this.#ports.clock.sleep(this.#plan().settings.pollMs);
        end = 'again';
      }
      if (end !== 'again') return end;
    }
  }

  /** Makes decisions on one observation until a new one is needed, which is after an effect or a wait. */
  async *#decideOn(observation: Observation): AsyncGenerator<RunEvent, RunEnd | 'again'> {
    const plan = this.#plan();
    const called = new Set<string>();
    for (let count = 0; count < maxDecisionsPerObservation; count += 1) {
      const { progress } = this.#recorder;
      const stop = this.#request.stop.wish();
      if (stop === 'now') return { kind: 'interrupted', at: 'now' };
      const results = this.#monitor.update({ plan, progress, observation, called }, this.#ports.driver);
      const situation = { plan, progress, observation, called, rules: this.#ports.driver.rules, ...results };
      const { heldHalts, yielded } = this.#turns;
      const { decision, watch } = decide({ watch: this.#watch, stop, heldHalts, yielded, ...situation });
      this.#watch = watch;
      const end = yield* this.#carryOut(decision, situation);
      if (end !== 'goes-on') return end;
    }
    return 'again';
  }

  async *#carryOut(
    decision: Decision,
    situation: Situation & { readonly called: Set<string> },
  ): AsyncGenerator<RunEvent, RunEnd | 'again' | 'goes-on'> {
    const step = this.checks.before(situation, decision);
    if (step === 'wait') return yield* this.#wait([], situation);
    if (step !== 'clear') return yield* this.#recordDecided(step);
    if (decision.kind === 'stop') return toRunEnd(decision, situation);
    if (decision.kind === 'wait') return yield* this.#wait(decision.waits, situation);
    if (decision.kind === 'act') return yield* this.#act(decision, situation);
    const fact = factOf(withAnswer(decision, this.#lastAnswers));
    const end = yield* this.#recordDecided(fact);
    const abort = continueAbort(situation.progress, this.#recorder.progress);
    return abort === null || typeof end !== 'string' ? end : yield* this.#recordDecided(abort);
  }

  async *#wait(waits: readonly Wait[], situation: Situation): AsyncGenerator<RunEvent, 'again'> {
    this.#turns.yielded.clear();
    // After a call, observe again immediately instead of sleeping.
    if ((situation.called?.size ?? 0) > 0) return 'again';
    yield { kind: 'waiting', at: situation.observation.at, waits };
    await this.#pause(situation);
    return 'again';
  }

  async *#recordDecided(fact: Fact): AsyncGenerator<RunEvent, RunEnd | 'again' | 'goes-on'> {
    const before = this.#recorder.progress.next;
    const end = yield* this.#record(fact);
    // If another process appended to the journal meanwhile, observe again: the next decision could be outdated.
    return end === 'again' && this.#recorder.progress.next === before + 1 ? 'goes-on' : end;
  }

  /** Journals and makes a call. Returns `goes-on` if other steps may still be decided without a new observation. */
  async *#act(
    decision: Decision & { kind: 'act' },
    { observation, called }: { readonly observation: Observation; readonly called: Set<string> },
  ): AsyncGenerator<RunEvent, RunEnd | 'again' | 'goes-on'> {
    const { subject, step, attempt, effect } = decision;
    const allowedMs = maxAgeMs(this.#plan().settings, observation);
    if (this.#ports.clock.now() - observation.at > allowedMs)
      return yield* this.#sayStale(decision, allowedMs);
    if (decision.intention === 'new') {
      const intention: Fact = { kind: 'effect-intended', subject, step, attempt, effect };
      const intended = await this.#recorder.record(intention);
      if (intended.kind === 'overtaken') return { kind: 'overtaken', by: intended.by };
      if (intended.kind === 'moved') return 'again';
      yield { kind: 'recorded', entry: intended.entry };
      // Observe once more before a risky call. The next cycle finds it journaled without an outcome and makes it, as a resumed run would.
      if (decision.acts === 'on-a-fresh-look') return 'again';
    }
    const { stop } = this.#request;
    const acted = await act(this.#ports, this.held, {
      plan: this.#plan(),
      acceptedAt: this.#recorder.progress.acceptedAt,
      decision,
      stop,
    });
    if (acted.kind === 'stopped') return { kind: 'interrupted', at: 'now' };
    if (acted.kind === 'not-holder') return { kind: 'overtaken', by: acted.by };
    const { outcome } = acted;
    if (!repeatsRejectedAttach(decision, outcome, this.#lastAnswers.get(subject)))
      yield { kind: 'answered', at: this.#ports.clock.now(), subject, effect, outcome };
    if (outcome.kind === 'done') {
      called.add(keyOf(subject, step));
      const end = yield* this.#record({
        kind: 'effect-done',
        subject,
        step,
        attempt,
        result: outcome.result,
      });
      return end === 'again' ? 'goes-on' : end;
    }
    if (outcome.kind === 'refused')
      return yield* this.#record(factOf(acted.refused(this.#recorder.progress, observation)));
    this.#lastAnswers.set(subject, { step, verdict: notYet(effect.kind, outcome.because) });
    return this.#prepareRepeat(decision, observation, outcome);
  }

  /** Reports that observing is too slow for any call, unless the observation has only aged since it arrived. */
  *#sayStale({ subject, step }: Omit<Wait, 'for'>, allowedMs: number): Generator<RunEvent, 'again'> {
    if (this.#observingMs <= allowedMs) return 'again';
    this.#lastAnswers.set(subject, { step, verdict: tooOld });
    yield { kind: 'waiting', at: this.#ports.clock.now(), waits: [{ subject, step, for: [tooOld] }] };
    return 'again';
  }

  /** Before a call is retried, lets other nodes proceed if they may. Otherwise sleeps for one polling interval. */
  async #prepareRepeat(
    call: Omit<Wait, 'for'>,
    observation: Observation,
    last: Outcome,
  ): Promise<'again' | 'goes-on'> {
    if ('isDownloading' in last) this.#monitor.downloadedAt = this.#ports.clock.now();
    if (this.#turns.giveWay(this.#plan(), call)) return 'goes-on';
    await this.#pause({ plan: this.#plan(), progress: this.#recorder.progress, observation });
    return 'again';
  }

  async #pause(situation: Situation): Promise<void> {
    await this.#ports.clock.sleep(pauseMs(situation, this.#pauses));
    this.#pauses += 1;
  }

  async *#record(fact: Fact): AsyncGenerator<RunEvent, RunEnd | 'again'> {
    if (fact.kind === 'halted' && this.#turns.hold(this.#plan(), fact.halt)) return 'again';
    const recorded = await this.#recorder.record(fact);
    if (recorded.kind === 'overtaken') return { kind: 'overtaken', by: recorded.by };
    this.#pauses = 0;
    for (const [subject, { verdict }] of this.#lastAnswers)
      if (verdict === tooOld) this.#lastAnswers.delete(subject);
    if (recorded.kind === 'recorded') yield { kind: 'recorded', entry: recorded.entry };
    return 'again';
  }

  /** Reads new journal entries and renews the lease. Returns the run's end if another runner has taken over. */
  async #checkOwnership(): Promise<RunEnd | null> {
    await this.#recorder.catchUp();
    const { runner } = this.#recorder.progress;
    if (runner !== null && runner.by !== this.#request.holder) return { kind: 'overtaken', by: runner.by };
    const answer = await renewLeaseForObservation(this.#ports, this.held, this.#plan());
    if (answer.kind === 'taken') return { kind: 'overtaken', by: answer.by };
    this.held = answer.held;
    return null;
  }

  #hasNodeOut(): boolean {
    return nodesOut({ plan: this.#plan(), progress: this.#recorder.progress }).length > 0;
  }

  #plan(): Plan {
    const { plan, memberMs } = this.#recorder.progress;
    if (plan === null) throw new Error('The run cannot start, because its journal has no plan.');
    return applyMemberMs(plan, memberMs);
  }
}
