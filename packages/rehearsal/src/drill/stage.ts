import type { ClusterBackup, ClusterStatus, NextStep } from '@moult/operator/internal/api';
import { sleepOn, type TrafficClock } from '@moult/operator/internal/traffic';
import type { Check, PlayedStep } from '@moult/report/internal';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import { DeadlinePassed, poll, type PollOptions, type ServiceDefinition } from '@moult/service';
import { chooseNext, describeTrouble, findAdvisedOptions, isAction, reportsHealth } from './advice.js';
import { Application } from './application.js';
import { checkNames, judgeApplication, judgeData, judgeProgress } from './checks.js';
import { type AnnouncedLoss, deriveExpectedData } from './expected-data.js';
import { Logins } from './logins.js';
import type { CommandEnd, DrillClients, DrillFaults, DrillOperator } from './ports.js';

/** The application that writes throughout the drill. */
export const writer = 'writer';

/**
 * How long (ms) a check may take to pass after Moult has reported health. A replica may lag by some writes, and a client needs a moment to
 * reconnect. The slowest known case is a login that an agent caches for 30 s.
 */
const settleMs = 60_000;

/** How long (ms) `status` may advise nothing but waiting. Moult counts a member as starting for ten minutes. */
const patienceMs = 600_000;

/** Advice that needs more commands than this for one fault goes in circles. */
const maxCommands = 10;

/** Everything that a drill acts on. */
export interface DrillParts {
  readonly service: Pick<ServiceDefinition, 'access' | 'backup' | 'provisioning' | 'rebuild' | 'rotations'>;
  readonly nodes: readonly string[];
  readonly seed: number;
  readonly operator: DrillOperator;
  readonly faults: DrillFaults;
  readonly clients: DrillClients;
  /** Its time must be that of the backups, in milliseconds since the epoch. */
  readonly clock: TrafficClock;
  readonly signal: AbortSignal;
  readonly say: (line: string) => void;
  readonly beginPhase: (name: string) => void;
}

/** A check of the current step has not passed, which ends the story. */
export class CheckFailed extends Error {
  override readonly name = 'CheckFailed';
}

/** The record of the current step. */
interface StepLog {
  readonly actions: PlayedStep['actions'][number][];
  readonly succeeded: NextStep[];
  readonly checks: Check[];
  /** When Moult last began to report health. */
  healthyAt: number | null;
  /** The time (ms) of the checks between a command and `status`, which is no part of the recovery. */
  checkingMs: number;
}

/** The record of a step that has just begun. */
export function createStepLog(): StepLog {
  return { actions: [], succeeded: [], checks: [], healthyAt: null, checkingMs: 0 };
}

/** Plays the operator and the application of a drill, and judges what Moult reports. */
export class Stage implements AsyncDisposable {
  readonly parts: DrillParts;
  readonly application: Application;
  readonly logins: Logins;
  readonly #losses: AnnouncedLoss[] = [];
  log: StepLog = createStepLog();
  /** The backup that the story has taken. */
  backup: ClusterBackup | null = null;

  constructor(parts: DrillParts) {
    const { operator, clients, service, clock } = parts;
    this.parts = parts;
    this.application = new Application(clock, clients.prefix);
    this.logins = new Logins(operator, clients, service.access?.logins === 'shared');
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.application[Symbol.asyncDispose]();
  }

  /** Records something that the drill does to the cluster or for an application. */
  note(text: string): void {
    this.parts.say(text);
    this.log.actions.push({ text, exitCode: null });
  }

  /** Starts the application with its newest files. */
  startApplication(): Promise<void> {
    return this.application.start(() => this.parts.clients.connect(this.logins.requireFiles(writer)));
  }

  /** Runs a command and follows its advice, until it has succeeded. Moult has then reported success, which is judged. */
  async complete(command: string, args?: string): Promise<void> {
    await this.recover(this.parts.operator.formatStep(command, args));
    this.requireSuccess(command, (step) => step.command === command);
  }

  /** Fails the step unless a command has succeeded in it that `matches`. */
  requireSuccess(what: string, matches: (step: NextStep) => boolean): void {
    if (!this.log.succeeded.some(matches)) this.#fail(`${what} has not succeeded`);
  }

  /** Follows every `next:`, beginning with `first` or with that of `status`. Whenever Moult reports health, the cluster is judged. */
  async recover(first: NextStep | null = null): Promise<void> {
    const followed: string[] = [];
    let next = first;
    while (followed.length < maxCommands) {
      if (!isAction(next)) {
        const status = await this.#awaitAdvice();
        ({ next } = status);
        if (reportsHealth(status)) await this.#judge();
        if (!isAction(next)) return;
      }
      this.#refuseRepeatedRepair(next);
      followed.push(next.text);
      const end = await this.run(next);
      next = chooseNext(end, this.parts.operator.formatStep);
    }
    this.#fail(`the advice does not end; the last step was ${followed.at(-1) ?? ''}`);
  }

  /** Runs one command, and does what it tells applications to do. */
  async run(step: NextStep): Promise<CommandEnd> {
    const { operator, clock, say } = this.parts;
    say(step.text);
    const began = clock.now();
    const end = await operator.run(step);
    const { exitCode, message } = end;
    if (message !== null) say(`exit code ${exitCode}: ${message}`);
    this.log.actions.push({ text: step.text, exitCode, ...(message !== null && { message }) });
    if (exitCode === 0) this.log.succeeded.push(step);
    // Safety rule: writes may be missing only if Moult has named the time of their loss before it asked for confirmation. The damaged
    // members acknowledge nothing, so a request that begins after the command belongs to the restored cluster.
    const at = this.backup?.at;
    if (step.command === 'restore' && at !== undefined && end.announced.some((line) => line.includes(at)))
      this.#losses.push({ from: Date.parse(at), to: began });
    await this.#obey(end);
    return end;
  }

  /** Waits until this many more requests of the application were acknowledged. Fails the step if they are not. */
  async awaitWrites(count: number): Promise<void> {
    const since = this.parts.clock.now();
    const check = await this.#settle(() => Promise.resolve(judgeProgress(this.application, since, count)));
    if (check.held !== 'yes') this.record(check);
  }

  /** Safety rule: a repair that has reported success must not be needed again. */
  #refuseRepeatedRepair({ command, text }: NextStep): void {
    const isRepair = command === 'replace' || command === 'restore';
    if (isRepair && this.log.succeeded.some((step) => step.text === text))
      this.#fail(`a command has reported success, and is advised again: ${text}`);
  }

  /** Safety rule: an application gets new files or a restart only if the command has asked for that. */
  async #obey({ exitCode, reasons, said }: CommandEnd): Promise<void> {
    const { operator, service, clock } = this.parts;
    const hasSaid = (text: string | undefined): boolean =>
      text !== undefined && said.some((line) => line.includes(text));
    const isPaused = reasons.includes('applications-not-ready');
    const named = new Map(
      this.logins.applications.flatMap((application) => {
        const options = findAdvisedOptions(said, operator.formatStep('access', `issue ${application}`));
        return options === null ? [] : [[application, options] as const];
      }),
    );
    const checkedFrom = clock.now();
    // New logins would hide a dead one that is listed.
    if (exitCode === 0 && named.size > 0) this.record(await this.#settle(() => this.logins.check('listed')));
    this.log.checkingMs += clock.now() - checkedFrom;
    for (const [application, options] of named) {
      this.note(`${application} gets new files, as advised`);
      await this.logins.issue(application, options);
    }
    const hasNewAuthority = isPaused && (await this.logins.distributeAuthority());
    if (hasNewAuthority) this.note('the applications get the new CA, as advised');
    // The files that a paused rotation asks for are meant for new instances. Running ones keep theirs.
    if (hasNewAuthority || (!isPaused && named.has(writer)) || hasSaid(service.backup?.clientRestart)) {
      this.note('the application is restarted, as advised');
      await this.startApplication();
    }
  }

  /** Waits until `status` reports health or advises an action. */
  async #awaitAdvice(): Promise<ClusterStatus> {
    try {
      return await poll(
        async () => {
          const status = await this.parts.operator.status();
          return reportsHealth(status) || isAction(status.next)
            ? { kind: 'done', value: status }
            : { kind: 'not-yet', because: describeTrouble(status) };
        },
        this.#buildPolling('status to advise a command', patienceMs),
      );
    } catch (error) {
      if (!(error instanceof DeadlinePassed)) throw error;
      return this.#fail(`status advises no command: ${error.lastSeen}`);
    }
  }

  async #judge(): Promise<void> {
    const since = this.parts.clock.now();
    this.log.healthyAt = since;
    await this.awaitWrites(1);
    const readAt = this.parts.clock.now();
    // Safety rule: a key is deleted only after a check has seen it, and not during a check, because a delete would hide its loss.
    this.application.deletableBefore = -Infinity;
    this.record(await this.#settle(() => this.#checkData(readAt)));
    this.application.deletableBefore = readAt;
    this.record(await this.#settle(() => Promise.resolve(judgeApplication(this.application, since))));
    this.record(await this.#settle(() => this.logins.check('all')));
  }

  async #checkData(readAt: number): Promise<Check> {
    const expect = () => deriveExpectedData(this.application.requests, this.#losses, readAt);
    const { present, absent } = expect();
    const files = this.logins.requireFiles(writer);
    try {
      const copies = await this.parts.clients.readCopies(files, [...present, ...absent]);
      // The application has deleted more keys meanwhile.
      return judgeData(expect(), copies);
    } catch (error) {
      return { name: checkNames.data, held: 'undecided', evidence: errorMessage(error) };
    }
  }

  /** Repeats a check until it passes or the time is up, and returns its last result. */
  async #settle(check: () => Promise<Check>): Promise<Check> {
    const results: Check[] = [];
    const attempt = async () => {
      const result = await check();
      results.push(result);
      return result.held === 'yes'
        ? ({ kind: 'done', value: result } as const)
        : ({ kind: 'not-yet', because: result.evidence } as const);
    };
    return poll(attempt, this.#buildPolling('a check to pass', settleMs)).catch((error: unknown) => {
      const last = results.at(-1);
      if (last === undefined || !(error instanceof DeadlinePassed)) throw error;
      return last;
    });
  }

  #buildPolling(what: string, deadlineMs: number): PollOptions {
    const { clock, signal } = this.parts;
    return {
      what,
      deadlineMs,
      everyMs: 1_000,
      signal,
      now: () => clock.now(),
      sleep: (ms) => sleepOn(clock, ms),
    };
  }

  /** Adds a check to the step, and ends the step unless it has passed. */
  record(check: Check): void {
    this.log.checks.push(check);
    if (check.held !== 'yes') throw new CheckFailed(check.evidence);
  }

  #fail(evidence: string): never {
    this.log.checks.push({ name: checkNames.advice, held: 'no', evidence });
    throw new CheckFailed(evidence);
  }
}
