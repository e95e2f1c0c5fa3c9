import { nodesOut } from '../decide/site.js';
import { replay } from '../journal/advance.js';
import type { Fact } from '../journal/fact.js';
import { nothingYet, type Progress } from '../journal/progress.js';
import type { CheckPoint } from '../model/check.js';
import type { Release } from '../model/release.js';
import type { Check, CheckEvent, CheckResult } from '../perform/check.js';
import type { Intent, Plan } from '../plan/plan.js';
import { planUpgrade } from '../plan/plan-upgrade.js';
import {
  type Ended,
  type Faults,
  type Hands,
  type Listener,
  Scenario,
  type Setup,
} from '../simulator/index.js';
import { MemoryJournal } from '../testing/memory-journal.js';

/** The points at which a hook may run. */
export const hookPoints: readonly CheckPoint[] = [
  'run-start',
  'before-node',
  'after-node',
  'run-halt',
  'run-end',
];

/** A result that lets the run continue. */
export const pass: CheckResult = { kind: 'continue', says: 'OK' };
/** A result that repeats the check. */
export const wait: CheckResult = { kind: 'wait', says: 'not yet' };
/** A result that pauses the run. */
export const fail: CheckResult = { kind: 'pause', says: 'broken' };

/** A fake user-defined check. By default it is named `hook`, runs at every point in `hookPoints`, and passes at once. */
export interface Script extends Partial<Check> {
  /** Returns the check's result when an execution starts, or null to make the execution hang. */
  readonly answer?: (event: CheckEvent) => CheckResult | null;
  /** How long an execution takes (ms). */
  readonly takesMs?: number;
}

/** One execution of a scripted check. */
export interface Execution extends CheckEvent {
  readonly name: string;
  state: 'running' | 'finished' | 'cancelled';
}

/** How one runner differs from the default, which has all checks and no faults. */
export interface RunnerOptions {
  readonly checks?: readonly Check[];
  readonly faults?: Faults;
  readonly listen?: Listener;
}

/** A simulated cluster with scripted checks, and a record of their executions. */
export class CheckedCluster {
  readonly scenario: Scenario;
  readonly checks: readonly Check[];
  readonly executions: Execution[] = [];
  /** The ports of the latest runner. */
  hands: Hands;
  #plan: Plan | null = null;

  constructor(scripts: readonly Script[], scenario: Scenario) {
    this.scenario = scenario;
    this.hands = scenario.hands();
    this.checks = scripts.map((script) => this.#checkOf(script));
  }

  get plan(): Plan {
    if (this.#plan === null) throw new Error('Nothing is planned.');
    return this.#plan;
  }

  /** Plans with the checks, and opens a new journal. */
  async planFor(intent: Intent, release: Release): Promise<this> {
    const { world, rules } = this.scenario;
    world.time.pass(2 * (world.profile.staleMs + world.profile.stopMs));
    const observation = await this.scenario.observe();
    const only = { nodes: release.nodes.map(({ name }) => name), rebuild: false };
    const planned = planUpgrade({
      ...(intent === 'restart' && { only }),
      intent,
      release,
      observation,
      rules,
      checks: this.checks,
    });
    if (planned.kind !== 'planned') throw new Error(`expected a plan: ${JSON.stringify(planned)}`);
    world.journal = new MemoryJournal();
    this.#plan = planned.plan;
    return this;
  }

  /** Runs one runner to its end. After a kill, its lease expires. */
  async run({ checks = this.checks, faults, listen }: RunnerOptions = {}): Promise<Ended> {
    const hands = this.scenario.hands(faults);
    this.hands = Object.assign(hands, { ports: { ...hands.ports, checks } });
    const end = await this.scenario.runOnce(this.plan, hands, listen);
    if (end.kind === 'killed') this.scenario.world.time.pass(this.plan.settings.leaseMs);
    return end;
  }

  /** Runs until a matching fact is recorded, and stops there as after a second Ctrl-C. */
  runUntil(matches: (fact: Fact) => boolean): Promise<Ended> {
    return this.run({
      listen: (event) => {
        if (event.kind === 'recorded' && matches(event.entry.fact)) this.hands.wish = 'now';
      },
    });
  }

  async facts(): Promise<readonly Fact[]> {
    return (await this.scenario.world.journal.read(0)).map(({ fact }) => fact);
  }

  async progress(): Promise<Progress> {
    return replay(nothingYet, await this.scenario.world.journal.read(0));
  }

  /** The stage of each planned node, in the plan's order. */
  async stages(): Promise<string> {
    const { subjects } = await this.progress();
    return this.plan.moves.map(({ node }) => subjects[node]?.stage ?? 'before').join(' ');
  }

  /** The point and node of each execution, in order. */
  points(name?: string): readonly string[] {
    return this.executions.filter((one) => name === undefined || one.name === name).map(pointOf);
  }

  /** The checks that started while a node was down, at a check point that forbids this. */
  startedWhileOut(): readonly string[] {
    return this.executions
      .filter((one) => one.at !== 'bake' && one.at !== 'run-halt' && nodesOut(one).length > 0)
      .map(pointOf);
  }

  #checkOf({ answer = () => pass, takesMs = 0, name = 'hook', ...rest }: Script): Check {
    const { time } = this.scenario.world;
    const start: Check['start'] = (event) => {
      const execution: Execution = { ...event, name, state: 'running' };
      this.executions.push(execution);
      const result = answer(event);
      return {
        result: () => {
          if (result === null || time.now < event.now + takesMs) return null;
          execution.state = 'finished';
          return result;
        },
        cancel: () => {
          if (execution.state === 'running') execution.state = 'cancelled';
        },
      };
    };
    const limits = { deadlineMs: 20_000, retryMs: 5_000, waitMs: 60_000 };
    return { name, at: hookPoints, says: 'scripted', ...limits, start, ...rest };
  }
}

/** Plans an upgrade, or a restart, with scripted checks, by default of three nodes by `swap`. */
export function checkedUpgrade(
  scripts: readonly Script[],
  setup: Partial<Setup> = {},
): Promise<CheckedCluster> {
  const scenario = new Scenario({ seed: 7, nodes: 3, ...setup });
  const cluster = new CheckedCluster(scripts, scenario);
  return setup.strategy === 'restart'
    ? cluster.planFor('restart', scenario.release('1'))
    : cluster.planFor('upgrade', scenario.release('2'));
}

/** A point with its node, like `before-node kv-1`. */
export function pointOf({ at, node }: Pick<CheckEvent, 'at' | 'node'>): string {
  return node === undefined ? at : `${at} ${node}`;
}

/** Makes a fake check return `result` at one point of the run. It passes at all other points, and after the run is resumed. */
export function onlyAt(point: string, result: CheckResult | null): NonNullable<Script['answer']> {
  return (event) => (pointOf(event) === point && event.resumed === undefined ? result : pass);
}

/** Matches a fact by its kind, subject and step, like `step-passed kv-1 prove`. */
export function isFact(text: string): (fact: Fact) => boolean {
  return (fact) => ('step' in fact ? `${fact.kind} ${fact.subject} ${fact.step}` : fact.kind) === text;
}
