import { appliesTo, needsChecks, type Occasion, occasionsBefore } from '../decide/check-points.js';
import type { Decision } from '../decide/decision.js';
import type { Situation } from '../decide/site.js';
import { checkStateOf } from '../journal/check-progress.js';
import type { Fact } from '../journal/fact.js';
import type { Progress } from '../journal/progress.js';
import { type CheckId, checkKey, isNotification } from '../model/check.js';
import { errorMessage } from '../model/error-message.js';
import { spanText } from '../model/time-text.js';
import type { Check, CheckEvent, CheckResult, RunningCheck } from './check.js';
import type { RunEnd } from './events.js';
import type { Clock } from './ports.js';

/** The next action for the user-defined checks: record a journal event, poll again later, or let the run continue. */
export type CheckStep = Fact | 'wait' | 'clear';

type Context = Pick<CheckEvent, 'end' | 'plan' | 'progress'>;

/** A user-defined check that is due at the current point of the run. */
interface Due {
  readonly id: CheckId;
  readonly check: Check;
}

interface Execution {
  readonly key: string;
  readonly running: RunningCheck;
  readonly startedAt: number;
  /** The check's result, held here until it is recorded in the journal. */
  result: CheckResult | null;
}

/** The maximum length of a check's message, which keeps journal entries small. */
const maxText = 1_000;

/** The limit (ms) of a notification that precedes an automatic rollback: enough for a webhook, and no real delay. */
const beforeRollbackMs = 5_000;

/** Executes the checks of one runner, one at a time, without blocking it. */
export class CheckRunner {
  readonly #checks: readonly Check[];
  readonly #clock: Clock;
  /** When each check last finished, by key. */
  readonly #finishedAt = new Map<string, number>();
  /**
   * The checks that have passed in the current pass through the due checks. Their results expire together; otherwise one could expire while
   * the next slow check runs.
   */
  readonly #round = new Set<string>();
  readonly #skipped = new Set<string>();
  #execution: Execution | null = null;

  constructor(checks: readonly Check[], clock: Clock) {
    this.#checks = checks;
    this.#clock = clock;
  }

  /** Starts or polls the checks that must pass before `decision` is carried out. */
  before(situation: Situation, decision: Decision): CheckStep {
    const { plan, progress } = situation;
    if (this.#checks.length === 0 && plan.checks === undefined) return 'clear';
    const lacking = (plan.checks ?? []).filter(({ name }) => !this.#checks.some((one) => one.name === name));
    // Safety rule: a runner without the plan's checks begins no further node.
    if (needsChecks(lacking, situation, decision)) {
      const names = lacking.map(({ name }) => name).join('; ');
      return { kind: 'paused', because: `the plan requires checks that are not configured here: ${names}` };
    }
    const occasions = occasionsBefore(situation, decision);
    // Recording that a step has passed or must be repeated does not cancel a running check.
    if (occasions.length === 0 && (decision.kind === 'pass' || decision.kind === 'reopen')) return 'clear';
    const due = occasions.flatMap((occasion) => this.#dueOn(occasion, situation));
    const end = decision.kind === 'finish' ? { end: { ...decision, kind: 'finished' as const } } : {};
    const step = this.#advance(due, { plan, progress, ...end });
    return step === 'wait' && occasions[0]?.at === 'bake' ? 'clear' : step;
  }

  /** Starts or polls the notifications of a run that has stopped and needs an operator. */
  afterStop(progress: Progress, end: RunEnd): CheckStep {
    const { plan } = progress;
    if (plan === null) return 'clear';
    const limitMs = end.kind === 'paused' && end.check?.rollback === true ? beforeRollbackMs : Infinity;
    const due = this.#checks
      .filter(({ at }) => at.includes('run-halt'))
      .map((check) => ({ ...check, deadlineMs: Math.min(check.deadlineMs, limitMs) }))
      .map((check): Due => ({ check, id: { name: check.name, at: 'run-halt' } }))
      .filter(({ id }) => !this.#skipped.has(checkKey(id)));
    return this.#advance(due, { plan, progress, end });
  }

  /** Whether the journal has a halt or pause whose notification has not been sent yet. */
  owesNotification(progress: Progress): boolean {
    return this.#checks.some(
      ({ name, at }) =>
        at.includes('run-halt') && checkStateOf(progress, { name, at: 'run-halt' }) === undefined,
    );
  }

  /** Skips a finished notification whose result cannot be journaled. */
  skip(): void {
    if (this.#execution !== null) this.#skipped.add(this.#execution.key);
    this.cancel();
  }

  /** Cancels the check that is running. */
  cancel(): void {
    this.#execution?.running.cancel();
    this.#execution = null;
  }

  /**
   * The checks that the plan schedules for this point of the run. `run-end` notifications need no entry in the plan, so that repairs and
   * rollbacks send them too.
   */
  #dueOn(occasion: Occasion, situation: Situation): readonly Due[] {
    const planned = occasion.at === 'run-end' ? this.#checks : (situation.plan.checks ?? []);
    return planned
      .filter((one) => appliesTo(one, occasion, situation))
      .flatMap(({ name }) => this.#checks.filter((check) => check.name === name))
      .map((check) => ({ check, id: { name: check.name, ...occasion } }));
  }

  #advance(due: readonly Due[], context: Context): CheckStep {
    const current = due.find(({ id }) => checkKey(id) === this.#execution?.key);
    if (current === undefined) this.cancel();
    const next = current ?? due.find((one) => !this.#isSettled(one, context.progress));
    if (next === undefined) return this.#endRound();
    const result = this.#poll(next, context);
    if (result === null) return 'wait';
    const fact = this.#factOf(next, result, context);
    // Journal a check's result only when it changes, so that a check that is repeated for hours does not flood the journal.
    const isChange =
      fact.kind !== 'checked' || fact.result !== checkStateOf(context.progress, next.id)?.result;
    if (isChange || fact.result === 'wait') this.#round.clear();
    if (isChange) return fact;
    this.#finishedAt.set(checkKey(next.id), this.#clock.now());
    this.cancel();
    if (fact.result === 'wait') return 'wait';
    this.#round.add(checkKey(next.id));
    return this.#advance(due, context);
  }

  #endRound(): 'clear' {
    for (const key of this.#round) this.#finishedAt.set(key, this.#clock.now());
    this.#round.clear();
    return 'clear';
  }

  #isSettled({ id, check }: Due, progress: Progress): boolean {
    const { result } = checkStateOf(progress, id) ?? {};
    if (result !== 'continue' && result !== 'failed') return false;
    if (check.freshMs === undefined || id.at === 'after-node' || isNotification(id.at)) return true;
    return this.#round.has(checkKey(id)) || this.#sinceFinished(id) < check.freshMs;
  }

  /** Starts the check if it is due, and returns its result, or null if there is none yet. */
  #poll({ id, check }: Due, context: Context): CheckResult | null {
    const state = checkStateOf(context.progress, id);
    const now = this.#clock.now();
    if (this.#execution === null) {
      if (state?.result === 'wait' && this.#sinceFinished(id) < check.retryMs) return null;
      const resumed = state?.result === 'resumed' ? { resumed: { by: state.by, because: state.says } } : {};
      const node = id.node === undefined ? {} : { node: id.node };
      const running = started(check, { ...context, ...node, ...resumed, at: id.at, now });
      this.#execution = { key: checkKey(id), running, startedAt: now, result: null };
    }
    const execution = this.#execution;
    execution.result ??= execution.running.result();
    if (execution.result === null && now - execution.startedAt > check.deadlineMs) {
      execution.running.cancel();
      execution.result = { kind: 'pause', says: `no result within ${spanText(check.deadlineMs)}` };
    }
    return execution.result;
  }

  #factOf({ id, check }: Due, result: CheckResult, context: Context): Fact {
    const says = result.says.slice(0, maxText);
    // Safety rule: a failing notification does not stop the run.
    if (isNotification(id.at))
      return { kind: 'checked', check: id, result: result.kind === 'continue' ? 'continue' : 'failed', says };
    if (result.kind === 'pause') return pausedBy(id, says, wantsRollback(id, result, context));
    const state = checkStateOf(context.progress, id);
    const since = state?.result === 'wait' ? Math.max(state.at, context.progress.attachedAt) : Infinity;
    if (result.kind === 'wait' && this.#clock.now() - since > check.waitMs)
      return pausedBy(id, `still waiting after ${spanText(check.waitMs)}: ${says}`, false);
    return { kind: 'checked', check: id, result: result.kind, says };
  }

  #sinceFinished(id: CheckId): number {
    return this.#clock.now() - (this.#finishedAt.get(checkKey(id)) ?? -Infinity);
  }
}

/**
 * Safety rule: an exception in a check counts as a failed check. If it reached the run's loop, it would stop the recovery of a node that is
 * down.
 */
function started(check: Check, event: CheckEvent): RunningCheck {
  let running: RunningCheck | undefined;
  return {
    result: () => {
      try {
        running ??= check.start(event);
        return running.result();
      } catch (error) {
        return { kind: 'pause', says: errorMessage(error) };
      }
    },
    cancel: () => {
      try {
        running?.cancel();
      } catch {
        // Ignore a failed cancellation, because the run no longer needs this check's result.
      }
    },
  };
}

/** Whether to honor a check's rollback request: the plan must allow it, and the run must have changed at least one node. */
function wantsRollback({ name }: CheckId, result: CheckResult, { plan, progress }: Context): boolean {
  const isAllowed = plan.checks?.some((one) => one.name === name && one.rollback === true) === true;
  const hasChanged = plan.moves.some(({ node }) => (progress.subjects[node]?.stage ?? 'before') !== 'before');
  return result.rollback === true && isAllowed && hasChanged;
}

function pausedBy(id: CheckId, says: string, isRollback: boolean): Fact {
  const where = id.node === undefined ? id.at : `${id.at} ${id.node}`;
  const check = isRollback ? { ...id, rollback: true as const } : id;
  return { kind: 'paused', because: `${id.name} (${where}): ${says}`, check };
}
