import { ringRules, simRules } from '@moult/rolling-upgrade/simulator';
import { expect, vi } from 'vitest';
import { followAdvice, onlyReads } from '../follow-advice.js';
import { simulatedSettings } from '../simulated-account.js';
import { SimulatedOperator } from '../simulated-operator.js';
import { AdoptedOperator } from './adopted-operator.js';
import type { NetCase } from './cases.js';
import { Course, listBroken, maxIdleMs, type NetOperator } from './course.js';
import { netOperations } from './operations.js';

/** The most commands that may change the cluster after the fault. */
const maxChanges = 4;

/** Each wait in vain lasts well beyond {@link maxIdleMs}. */
const deadlinesMs = Object.fromEntries(
  [...Object.keys(simulatedSettings.deadlinesMs ?? {}), 'replace-root'].map((step) => [step, 2 * maxIdleMs]),
);

/** Disturbs an operation, follows the advice, and checks its course and its end. */
export async function runNetCase(one: NetCase): Promise<void> {
  const { operator, line } = await (one.service === 'adopted' ? prepareAdopted(one) : prepareCreated(one));
  const course = new Course(operator, one);
  if (operator instanceof SimulatedOperator)
    operator.terraform.onPlan = () => course.checkIdleTime('a Terraform plan');
  const first = one.state === 'running' ? line : await stopAndStrike(operator, line, course);
  await followAdvice(operator, first, (end, given) => course.record(end, given)).catch((error: unknown) =>
    course.violations.push(String(error).split('\n')[0] ?? ''),
  );
  const changes = course.commands.slice(1).filter((given) => !onlyReads(given));
  if (changes.length > maxChanges) course.violations.push(`${String(changes.length)} commands`);
  if (!course.isReached) course.violations.push('the step was not reached');
  const atEnd = await (operator instanceof SimulatedOperator
    ? inspectEnd(operator, one)
    : inspectAdoptedEnd(operator, one));
  const violations = [...new Set([...course.violations, ...atEnd])];
  expect(violations, [`VIOLATIONS: ${violations.join('; ')}`, ...course.story].join('\n')).toEqual([]);
}

/** A cluster before an operation, and the operation's command line. */
interface Prepared {
  readonly operator: NetOperator;
  readonly line: string;
}

async function prepareCreated({ operation, service }: NetCase): Promise<Prepared> {
  const { sizes: [nodes, mostNodes] = [3, 3], prepare = () => '' } = netOperations[operation] ?? {};
  const operator = new SimulatedOperator(nodes, mostNodes, service === 'leader' ? simRules() : ringRules());
  simulateDeadlines(operator);
  return { operator, line: await prepare(operator) };
}

async function prepareAdopted({ operation }: NetCase): Promise<Prepared> {
  const operator = await AdoptedOperator.create();
  simulateDeadlines(operator);
  if (operation === 'rollback') expect(await operator.run('upgrade')).toMatchObject({ exitCode: 0 });
  return { operator, line: operation };
}

function simulateDeadlines(operator: NetOperator): void {
  operator.settings = { ...simulatedSettings, deadlinesMs };
  // The deadlines of waits outside a run also pass in simulated time.
  vi.spyOn(performance, 'now').mockImplementation(() => operator.scenario.world.time.now);
}

/** Runs the operation until it has stopped, and lets the fault strike. Returns the command with which the operator begins. */
async function stopAndStrike(operator: NetOperator, line: string, course: Course): Promise<string> {
  const ends = [await operator.run(line)];
  // The second start takes the run to its safe point, as a live runner would go there.
  if (course.one.state === 'paused' && (await operator.run('pause')).exitCode === 0)
    ends.push(await operator.run(line));
  operator.account.hands.nextCall = 'normal';
  course.story.push(...ends.map(({ said }) => `$ ${line}\n${said.slice(-300)}`));
  course.strike();
  // A killed runner's lease expires, and EC2 lists the fault.
  operator.scenario.world.time.pass(60_000);
  const { objects } = operator.account.store;
  for (const key of objects.keys()) if (key.endsWith('/lease.json')) objects.delete(key);
  course.restartClock();
  return 'status';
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

/** Moult replaces no instance of an adopted cluster. If one is terminated, the advice only has to end the run. */
async function inspectAdoptedEnd(operator: NetOperator, { operation }: NetCase): Promise<readonly string[]> {
  const { cloud, sampler } = operator.scenario.world;
  const { status } = await operator.run('status');
  const machines = [...cloud.machines.values()];
  const images = new Set(machines.map(({ root }) => root?.image));
  const isWhole = machines.every(({ state }) => state !== 'terminated');
  const rules = {
    'a member is down': isWhole && status?.nodes.some(({ isHealthy }) => !isHealthy),
    'the nodes differ': isWhole && images.size > 1,
    'the rollback was undone': isWhole && operation === 'rollback' && !images.has('ami-1'),
    'an operation is unfinished': status?.unfinished?.length !== 0,
  };
  return [...listBroken(rules), ...sampler.violations.slice(0, 1)];
}
