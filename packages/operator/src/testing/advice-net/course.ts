import { asksForDecision, type Follower, onlyReads } from '../follow-advice.js';
import type { SimulatedAccount } from '../simulated-account.js';
import type { CommandEnd, SimulatedOperator } from '../simulated-operator.js';
import type { NetCase } from './cases.js';
import { netFaults } from './faults.js';

/** The longest time (ms) without progress while no member is unreachable, and so every failure shows. */
export const maxIdleMs = 30_000;

/** An operator whose commands the net can disturb. */
export interface NetOperator extends Follower, Pick<SimulatedOperator, 'interrupt' | 'onStep' | 'settings'> {
  readonly account: Pick<SimulatedAccount, 'hands' | 'store'>;
}

/** Watches one case: it disturbs the operation at its step, and collects the violations of the commands that follow. */
export class Course {
  readonly one: NetCase;
  readonly story: string[] = [];
  readonly commands: string[] = [];
  readonly violations: string[] = [];
  isReached = false;
  readonly #operator: NetOperator;
  #passes = 0;
  #progressAt = 0;
  #wasHanging = false;
  #lastFailure = '';

  constructor(operator: NetOperator, one: NetCase) {
    [this.#operator, this.one] = [operator, one];
    this.restartClock();
    operator.onStep = (step) => {
      this.checkIdleTime(step);
      if (step !== one.step || (this.#passes += 1) !== one.nth) return;
      this.isReached = true;
      this.#disturb();
    };
  }

  #disturb(): void {
    const { state } = this.one;
    if (state === 'running') this.strike();
    else if (state === 'paused') this.#operator.interrupt();
    else if (state === 'killed') this.#operator.account.hands.nextCall = 'killed';
    else this.#operator.account.hands.nextCall = 'refused';
  }

  strike(): void {
    netFaults[this.one.fault]?.(this.#operator.scenario.world, this.one.node);
    this.#wasHanging = this.one.fault === 'unreachable';
  }

  /** The time that a command takes to start does not count. */
  restartClock(): void {
    this.#progressAt = this.#operator.scenario.world.time.now + 5_000;
  }

  /** Notes progress, and a violation if it has taken too long. */
  checkIdleTime(what: string): void {
    const { time, cloud } = this.#operator.scenario.world;
    const idleMs = time.now - this.#progressAt;
    if (idleMs > maxIdleMs && !this.#wasHanging) this.violations.push(`waited in vain before ${what}`);
    this.#progressAt = time.now;
    this.#wasHanging = [...cloud.machines.values()].some(({ lost, state }) => lost && state === 'running');
  }

  record(end: CommandEnd, line: string): void {
    const { exitCode, next } = end;
    this.commands.push(line);
    this.story.push(`$ ${line}: ${String(exitCode)}, next: ${String(next)}\n${selectFindings(end)}`);
    this.checkIdleTime(`the end of ${line}`);
    this.restartClock();
    // The follower waits for 20 s after advice that it cannot run.
    if (next?.startsWith('logs ') === true) this.#progressAt += 20_000;
    const failure = exitCode === 0 ? '' : `${line} ${end.reasons.join()}`;
    if (failure !== '' && failure === this.#lastFailure) throw new Error(`${line} advises itself in vain`);
    this.#lastFailure = failure;
    this.violations.push(...inspectAdvice(end, this.one));
  }
}

/** Lists the names of the rules that are broken. */
export function listBroken(rules: Readonly<Record<string, boolean | undefined>>): readonly string[] {
  return Object.entries(rules).flatMap(([violation, isBroken]) => (isBroken === true ? violation : []));
}

/** Lists the rules that the advice of a command violates. */
function inspectAdvice(end: CommandEnd, { fault, service }: NetCase): readonly string[] {
  const { exitCode, next } = end;
  return listBroken({
    'a failure without a next command': exitCode !== 0 && next === null,
    'the advice accepts a loss': next?.includes('--accept-loss'),
    'a decision without need': asksForDecision(end) && fault !== 'unreachable' && service !== 'adopted',
    'a decision whose next command does not only read': asksForDecision(end) && !onlyReads(next ?? ''),
  });
}

/** Leaves out the lines of plans and tables. */
function selectFindings({ exitCode, said }: CommandEnd): string {
  const lines = said
    .split('\n')
    .filter((line) => /^([A-Z]|halted|abort|paused|still|unfinished| +seen|kv-. is)/.test(line));
  return [...new Set([...lines, ...(exitCode === 0 ? [] : said.split('\n').slice(-1))])]
    .map((line) => `    ${line.slice(0, 200)}`)
    .join('\n');
}
