import { rootsInProgress } from '../decide/root-site.js';
import { chooseScope } from '../decide/site.js';
import { replay } from '../journal/advance.js';
import { guardLeft } from '../journal/guard-left.js';
import { knownRoots } from '../journal/known-roots.js';
import { nothingYet } from '../journal/progress.js';
import type { RestartOptions } from '../model/in-place.js';
import { run } from '../perform/run.js';
import { ask, type Ask, type RequestOutcome } from '../perform/request.js';
import { gather } from '../perform/gather.js';
import type { RunEnd } from '../perform/events.js';
import type { Observation } from '../model/observation.js';
import type { NodeSpec, Release, StrategyName } from '../model/release.js';
import { defaultSettings, type Settings } from '../model/settings.js';
import type { Intent, Plan } from '../plan/plan.js';
import { planUpgrade, type Planned } from '../plan/plan-upgrade.js';
import type { Selection } from '../plan/repair.js';
import type { ServiceRules } from '../plan/service-rules.js';
import { hasLeader } from '../plan/traits.js';
import { MemoryJournal } from '../testing/memory-journal.js';
import type { Faults } from './faults.js';
import { Hands, type Listener } from './hands.js';
import { type Profile, quick } from './profile.js';
import { nameSource } from './sim-group.js';
import { simRules } from './sim-rules.js';
import { OnlyRunner, type Turns } from './turns.js';
import { World } from './world.js';

/** The initial conditions of a scenario. */
export interface Setup {
  readonly seed: number;
  readonly nodes: number;
  readonly strategy?: StrategyName;
  readonly inPlace?: RestartOptions;
  readonly profile?: Profile;
  readonly settings?: Partial<Settings>;
  readonly rules?: ServiceRules;
  /** The version that runs initially; `nothing` if no cluster exists yet. */
  readonly running?: '1' | '2' | 'nothing';
  /** How many of the nodes exist initially. Default: all. */
  readonly established?: number;
}

/** How a runner ended, including being killed. */
export type Ended = RunEnd | { readonly kind: 'killed' };

/** Short bake times, so that thousands of runs take seconds. They still cover two election timeouts. */
const shortBakeTimes: Partial<Settings> = { bakeMs: 2_000, canaryBakeMs: 3_000 };

/** A simulated cluster with helpers to plan, run with faults, resume, and inspect the result. */
export class Scenario {
  readonly world: World;
  readonly rules: ServiceRules;
  readonly #setup: Setup;
  #runners = 0;

  constructor(setup: Setup) {
    this.#setup = setup;
    this.rules = setup.rules ?? simRules();
    const kind = hasLeader(this.rules.traits) ? 'quorum' : 'ring';
    this.world = new World(setup.seed, setup.profile ?? quick, nodesOf(setup.nodes), kind);
    for (const version of ['1', '2', '3']) this.world.service.versions.set(`ami-${version}`, version);
    const { running = '1' } = setup;
    if (running !== 'nothing') establish(this.world, `ami-${running}`, setup.established ?? setup.nodes);
    if (setup.strategy === 'group') this.world.group.establish();
  }

  /** The desired state for a version. */
  release(version: string, changes: Partial<Release> = {}): Release {
    const settings = { ...defaultSettings, ...shortBakeTimes, ...this.#setup.settings };
    return {
      cluster: this.world.cluster,
      release: `infra-v${version}`,
      serviceVersion: version,
      image: { id: `ami-${version}`, name: `kv-v${version}`, version, status: 'released' },
      template: { id: 'lt-kv', version: Number(version) },
      strategy: this.#setup.strategy ?? 'swap',
      ...(this.#setup.inPlace && { inPlace: this.#setup.inPlace }),
      ...(this.#setup.strategy === 'group' && { groupSource: nameSource(Number(version)) }),
      nodes: this.world.nodes,
      settings,
      ...changes,
    };
  }

  async observe(): Promise<Observation> {
    const { ports } = new Hands(this.world, this.rules, new OnlyRunner(this.world.time));
    const { strategy = 'swap' } = this.#setup;
    const { cluster, nodes, journal } = this.world;
    const progress = replay(nothingYet, await journal.read(0));
    const { members } = strategy === 'group' ? chooseScope(progress) : {};
    return gather(ports, { cluster, nodes, strategy }, undefined, { members, ...rootsInProgress(progress) });
  }

  /** Waits for stale reads to catch up, plans, and opens a new journal for the plan. */
  async plan(
    intent: Intent,
    release: Release,
    only?: Selection,
    acceptedDowntime: readonly string[] = [],
  ): Promise<Planned> {
    this.world.time.pass(2 * this.world.profile.staleMs + this.world.profile.stopMs * 2);
    const before = replay(nothingYet, await this.world.journal.read(0));
    const observation = await this.observe();
    const left = {
      guardLeft: guardLeft(before),
      undosLeft: before.undos,
      roots: knownRoots(before),
      acceptedDowntime,
      ...(only && { only }),
    };
    const planned = planUpgrade({ intent, release, observation, rules: this.rules, ...left });
    if (planned.kind === 'planned') this.world.journal = new MemoryJournal();
    return planned;
  }

  /** Like `plan`, but throws unless the result is a plan. A restart covers all nodes. */
  async mustPlan(intent: Intent, version: string): Promise<Plan> {
    const only =
      intent === 'restart' ? { nodes: this.world.nodes.map(({ name }) => name), rebuild: false } : undefined;
    const planned = await this.plan(intent, this.release(version), only);
    if (planned.kind !== 'planned') throw new Error(`expected a plan: ${JSON.stringify(planned)}`);
    return planned.plan;
  }

  hands(faults: Faults = {}, turns: Turns = new OnlyRunner(this.world.time)): Hands {
    return new Hands(this.world, this.rules, turns, faults);
  }

  /** Runs one runner until it ends or is killed. */
  async runOnce(
    plan: Plan | null,
    hands: Hands = this.hands(),
    listen: Listener = () => undefined,
  ): Promise<Ended> {
    this.#runners += 1;
    const events = run(hands.ports, { plan, holder: `runner-${String(this.#runners)}`, stop: hands.stop });
    const toTheEnd = async (): Promise<Ended> => {
      for (;;) {
        const next = await events.next();
        if (next.done === true) return next.value;
        listen(next.value);
      }
    };
    return Promise.race([toTheEnd(), hands.killed.then(() => ({ kind: 'killed' }) as const)]);
  }

  /** Starts one runner after another, each with the next faults and finally with none, until one is not killed or interrupted. */
  async runToEnd(plan: Plan, faults: readonly Faults[] = [], listen?: Listener): Promise<Ended> {
    let end: Ended = { kind: 'killed' };
    for (let count = 0; count <= faults.length + 3; count += 1) {
      end = await this.runOnce(plan, this.hands(faults[count]), listen);
      if (end.kind !== 'killed' && end.kind !== 'interrupted' && end.kind !== 'busy') return end;
      // A killed runner's lease has to expire first.
      this.world.time.pass(plan.settings.leaseMs);
    }
    return end;
  }

  ask(kind: Ask['kind'], because: string): Promise<RequestOutcome> {
    return ask(this.hands().ports, { kind, because, by: 'operator' });
  }
}

function nodesOf(count: number): readonly NodeSpec[] {
  return Array.from({ length: count }, (_, at) => ({
    name: `kv-${String(at + 1)}`,
    zone: `zone-${'abc'.charAt(at % 3)}`,
    volume: `vol-${String(at + 1)}`,
    address: `10.77.${String(Math.floor(at / 200))}.${String(20 + (at % 200))}`,
  }));
}

/** Creates a healthy, settled cluster of the first `count` nodes. The last one is the leader. */
function establish(world: World, image: string, count: number): void {
  const { cloud, service, time } = world;
  service.formsWith = count;
  for (const { name, zone, volume, address } of world.nodes.slice(0, count)) {
    const call = { token: `established-${name}` };
    const outcome = cloud.launch(
      {
        kind: 'launch',
        node: name,
        zone,
        image,
        template: 'lt-kv',
        templateVersion: Number(image.replace('ami-', '')),
      },
      call,
    );
    const instance = outcome.kind === 'done' ? String(outcome.result['instance']) : '';
    time.pass(2 * world.profile.bootMs);
    cloud.moveAddress({ kind: 'move-address', address, instance });
    cloud.attach({ kind: 'attach-volume', volume, instance });
    time.pass(2 * Math.max(world.profile.attachMs, world.profile.addressMs));
    const { cluster } = world;
    world.carryOut({ kind: 'mount-volume', volume, instance, node: name, cluster, format: 'if-blank' }, call);
    world.carryOut({ kind: 'start-service', instance, node: name, mode: 'form' }, call);
  }
  time.pass(10 * world.profile.electionMs);
  service.leader = world.nodes[count - 1]?.name ?? null;
  world.effects.clear();
}
