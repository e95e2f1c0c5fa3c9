import { ringRules, simRules } from '@moult/rolling-upgrade/simulator';
import { expect, vi } from 'vitest';
import { asksForDecision, followAdvice, onlyReads } from '../follow-advice.js';
import { simulatedSettings } from '../simulated-account.js';
import { type CommandEnd, SimulatedOperator } from '../simulated-operator.js';
import type { NetCase } from './cases.js';
import { netFaults } from './faults.js';
import { netOperations } from './operations.js';

/** The most commands that may change the cluster after the fault. */
const maxChanges = 4;

/** The longest time (ms) without progress while no member is unreachable, and so every failure shows. */
const maxIdleMs = 30_000;

/** Each wait in vain lasts well beyond {@link maxIdleMs}. */
const deadlinesMs = Object.fromEntries(
  Object.keys(simulatedSettings.deadlinesMs ?? {}).map((step) => [step, 2 * maxIdleMs]),
);

/** Disturbs an operation, follows the advice, and checks its course and its end. */
export async function runNetCase(one: NetCase): Promise<void> {
  const { sizes: [nodes, mostNodes] = [3, 3], prepare = () => '' } = netOperations[one.operation] ?? {};
  const operator = new SimulatedOperator(
    nodes,
    mostNodes,
    one.service === 'leader' ? simRules() : ringRules(),
  );
  operator.settings = { ...simulatedSettings, deadlinesMs };
  // The deadlines of waits outside a run also pass in simulated time.
  vi.spyOn(performance, 'now').mockImplementation(() => operator.scenario.world.time.now);
  const line = await prepare(operator);
  const course = new Course(operator, one);
  const first = one.state === 'running' ? line : await stopAndStrike(operator, line, course);
  await followAdvice(operator, first, (end, given) => course.record(end, given)).catch((error: unknown) =>
    course.violations.push(String(error).split('\n')[0] ?? ''),
  );
  const changes = course.commands.slice(1).filter((given) => !onlyReads(given));
  if (changes.length > maxChanges) course.violations.push(`${String(changes.length)} commands`);
  if (!course.isReached) course.violations.push('the step was not reached');
  const violations = [...new Set([...course.violations, ...(await inspectEnd(operator, one))])];
  expect(violations, [`VIOLATIONS: ${violations.join('; ')}`, ...course.story].join('\n')).toEqual([]);
}

/** Runs the operation until it has stopped, and lets the fault strike. Returns the command with which the operator begins. */
async function stopAndStrike(operator: SimulatedOperator, line: string, course: Course): Promise<string> {
  const ends = [await operator.run(line)];
  // The second start takes the run to its safe point, as a live runner would go there.
  if (course.one.state === 'paused' && (await operator.run('pause')).exitCode === 0)
    ends.push(await operator.run(line));
  operator.account.hands.nextCall = 'normal';
  course.story.push(...ends.map(({ said }) => `$ ${line}\n${said.slice(-300)}`));
  course.strike();
  // A killed runner's lease expires, and EC2 lists the fault.
  operator.scenario.world.time.pass(60_000);
  operator.account.store.objects.delete('moult/prod/consul/lease.json');
  course.restartClock();
  return 'status';
}

/** Watches one case: it disturbs the operation at its step, and collects the violations of the commands that follow. */
class Course {
  readonly one: NetCase;
  readonly story: string[] = [];
  readonly commands: string[] = [];
  readonly violations: string[] = [];
  isReached = false;
  readonly #operator: SimulatedOperator;
  #passes = 0;
  #progressAt = 0;
  #wasHanging = false;
  #lastFailure = '';

  constructor(operator: SimulatedOperator, one: NetCase) {
    [this.#operator, this.one] = [operator, one];
    this.restartClock();
    operator.terraform.onPlan = () => this.#checkIdleTime('a Terraform plan');
    operator.onStep = (step) => {
      this.#checkIdleTime(step);
      if (step !== one.step || (this.#passes += 1) !== one.nth) return;
      this.isReached = true;
      this.#disturb();
    };
  }

  #disturb(): void {
    const { state } = this.one;
    if (state === 'running') this.strike();
    else if (state === 'paused') this.#operator.interrupt();
    else if (state === 'killed') this.#operator.kill();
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

  #checkIdleTime(what: string): void {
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
    this.#checkIdleTime(`the end of ${line}`);
    this.restartClock();
    // The follower waits for 20 s after advice that it cannot run.
    if (next?.startsWith('logs ') === true) this.#progressAt += 20_000;
    const failure = exitCode === 0 ? '' : `${line} ${end.reasons.join()}`;
    if (failure !== '' && failure === this.#lastFailure) throw new Error(`${line} advises itself in vain`);
    this.#lastFailure = failure;
    this.violations.push(...inspectAdvice(end, this.one));
  }
}

function listBroken(rules: Readonly<Record<string, boolean | undefined>>): readonly string[] {
  return Object.entries(rules).flatMap(([violation, isBroken]) => (isBroken === true ? violation : []));
}

/** Lists the rules that the advice of a command violates. */
function inspectAdvice(end: CommandEnd, { fault }: NetCase): readonly string[] {
  const { exitCode, next } = end;
  return listBroken({
    'a failure without a next command': exitCode !== 0 && next === null,
    'the advice accepts a loss': next?.includes('--accept-loss'),
    'a decision without need': asksForDecision(end) && fault !== 'unreachable',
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

/** Lists the rules that the cluster violates at the end of a case. */
async function inspectEnd(
  operator: SimulatedOperator,
  { operation, fault }: NetCase,
): Promise<readonly string[]> {
  const { cloud, service, sampler, effects } = operator.scenario.world;
  const { status } = await operator.run('status');
  const { nodes } = operator.terraform.stack;
  const living = [...cloud.machines.values()].filter(({ state }) => !/terminated|shutting-down/.test(state));
  // A rebuild is repeated if its instance is lost. Without a quorum, an aborted resize leaves a node that is no member.
  const leavesNonMember = netOperations[operation]?.sizes !== undefined && fault === 'lost with the majority';
  const rebuilds =
    2 * Number(operation === 'rebuild') + Number(fault === 'unable to catch up' || leavesNonMember);
  const rules = {
    'a member is down':
      nodes.some(({ name }) => !service.isUp(name)) || status?.nodes.some(({ isHealthy }) => !isHealthy),
    'the nodes differ': new Set(living.map(({ image }) => image)).size > 1,
    'the rollback was undone': operation === 'rollback' && living.some(({ image }) => image !== 'ami-1'),
    'a spare instance exists': living.length > nodes.length,
    'an operation is unfinished': status?.unfinished?.some(({ kind }) => kind !== 'resize-cleanup'),
    'intact data was rebuilt': (effects.get('rebuild-member') ?? 0) > rebuilds,
    'a backup replaced the data': operation !== 'restore' && operator.service.steps.includes('load'),
  };
  return [
    ...listBroken(rules),
    // A restore and a creation begin without any member.
    ...(['creation', 'restore'].includes(operation) ? [] : sampler.violations.slice(0, 1)),
  ];
}
