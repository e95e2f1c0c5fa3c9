import {
  ask,
  type Call,
  type Clock,
  defaultSettings,
  describeRefusal,
  done,
  type Effect,
  type EffectOf,
  type Eyes,
  gather,
  type Journal,
  type Lease,
  type LookPorts,
  nothingYet,
  type Observation,
  type Outcome,
  parsePlan,
  type Plan,
  planToJson,
  planUpgrade,
  type Ports,
  printPlan,
  quorumOf,
  type Release,
  releaseSchema,
  replay,
  run,
  type RunEnd,
  type ServiceDriver,
  type ServiceRules,
  type ServiceSeen,
  settingsSchema,
  spanText,
  type StopSignal,
  toleranceOf,
} from '@moult/rolling-upgrade';
import { Scenario } from '@moult/rolling-upgrade/simulator';
import { MemoryJournal, MemoryLease } from '@moult/rolling-upgrade/testing';

const release: Release = {
  cluster: 'kv',
  release: 'infra-v2',
  image: { id: 'ami-0a', name: 'kv', version: 'v2', status: 'tested' },
  template: { id: 'lt-0a', version: 2 },
  serviceVersion: '2',
  strategy: 'swap',
  nodes: [1, 2, 3].map((at) => ({
    name: `kv-${String(at)}`,
    zone: `us-east-1${'abc'.charAt(at - 1)}`,
    volume: `vol-0${String(at)}`,
    address: `10.0.${String(at)}.10`,
  })),
  settings: { ...defaultSettings, bakeMs: 20_000, deadlinesMs: { ...defaultSettings.deadlinesMs, prove: 1 } },
};

/** A user's own service driver, which implements every member of the interface. */
class KeyValueDriver implements ServiceDriver {
  readonly rules: ServiceRules = {
    traits: { name: 'kv', leadership: 'transfer', electionTimeoutMs: 1_000 },
    versionPath: (from, to, unhealthy) =>
      from === to || unhealthy.length === 0 ? { kind: 'allowed' } : { kind: 'refused', because: 'unhealthy' },
    wayBack: ({ from, to, spread }) =>
      spread === 'mixed' ? { kind: 'allowed' } : { kind: 'refused', because: `${to} cannot read ${from}` },
  };
  look(nodes: readonly string[]): Promise<ServiceSeen> {
    const members = nodes.map((node) => ({
      node,
      at: 0,
      answer: {
        kind: 'answered' as const,
        healthy: true,
        version: '1',
        term: 1,
        leader: 'kv-1',
        voters: nodes,
        appliedIndex: 7,
        sentinel: 'readable' as const,
        digest: 'd',
      },
    }));
    return Promise.resolve({ members, guard: { kind: 'not-needed' }, unsafe: [] });
  }
  transferLeadership(from: string, to: string, call: Call): Promise<Outcome> {
    return Promise.resolve(call.notAfter > 0 ? done({ from, to }) : { kind: 'again', because: call.token });
  }
  saveSnapshot(plan: string, node: string): Promise<Outcome> {
    return Promise.resolve({ kind: 'refused', because: `${plan} ${node}` });
  }
  setGuard(found: Readonly<Record<string, string>>): Promise<Outcome> {
    return Promise.resolve(done(found));
  }
  restoreGuard(): Promise<Outcome> {
    return Promise.resolve({ kind: 'unknown', because: 'no answer' });
  }
}

const clock: Clock = { now: () => 1_000, sleep: () => Promise.resolve() };
const journal: Journal = new MemoryJournal();
const lease: Lease = new MemoryLease(() => 1_000);
const eyes: Eyes = {
  cloud: (_cluster: string, volumes: readonly string[]) =>
    Promise.resolve({
      instances: [],
      volumes: volumes.map((id, at) => ({
        id,
        zone: `us-east-1${'abc'.charAt(at)}`,
        attachment: { kind: 'free' as const },
        history: 'blank' as const,
      })),
      snapshots: [],
      credentialsEnd: 'never',
    }),
  guests: () => Promise.resolve([]),
};

/** A user's own implementation of every port. Each argument is typed by its kind of effect. */
const ports: Ports = {
  clock,
  journal,
  lease,
  eyes,
  driver: new KeyValueDriver(),
  machines: {
    launch: ({ node, zone, image, template, templateVersion }: EffectOf<'launch'>) =>
      Promise.resolve(done({ instance: `i-${node}`, zone, image, template, templateVersion })),
    stop: ({ instance }: EffectOf<'stop-instance'>) => Promise.resolve(done({ instance })),
    terminate: ({ instance }: EffectOf<'terminate'>, { notAfter }: Call) =>
      Promise.resolve(done({ instance, notAfter })),
  },
  belongings: {
    detach: ({ volume, instance }) => Promise.resolve(done({ volume, instance })),
    attach: ({ volume, instance }) => Promise.resolve(done({ volume, instance })),
    snapshot: ({ volume, plan }) => Promise.resolve(done({ volume, plan })),
    moveAddress: ({ address, instance }) => Promise.resolve(done({ address, instance })),
  },
  guests: {
    stopService: ({ instance, volume }) => Promise.resolve(done({ instance, volume })),
    mount: ({ volume, node, cluster, format }) => Promise.resolve(done({ volume, node, cluster, format })),
    startService: ({ node, mode }) => Promise.resolve(done({ node, mode })),
  },
};

/** Runs a plan to its end. It is only compiled, never run. */
export async function upgradeOnce(plan: Plan, stop: StopSignal): Promise<RunEnd['kind']> {
  const events = run(ports, { plan, holder: 'somebody', stop });
  for (;;) {
    const { done: ended, value } = await events.next();
    if (ended === true) return value.kind;
    if (value.kind === 'recorded' && value.entry.fact.kind === 'halted')
      return value.entry.fact.halt.step as never;
    if (value.kind === 'answered') effects.push(value.effect);
  }
}
const effects: Effect[] = [];

export async function results(): Promise<unknown> {
  const scenario = new Scenario({ seed: 1, nodes: 3, strategy: 'replace', running: '1' });
  const plan = await scenario.mustPlan('upgrade', '2');
  const end = await scenario.runToEnd(plan, [{ killAt: { touch: 40, when: 'after' } }]);
  const progress = replay(nothingYet, await scenario.world.journal.read(0));
  const look: LookPorts = { clock, eyes, driver: ports.driver };
  const observation: Observation = await gather(look, release);
  const planned = planUpgrade({ intent: 'upgrade', release, observation, rules: ports.driver.rules });
  const asked = await ask({ journal, clock }, { kind: 'pause', because: 'lunch', by: 'somebody' });
  return {
    end,
    phase: progress.phase,
    again: parsePlan(planToJson(plan)).hash === plan.hash,
    lines: printPlan(plan).split('\n').length > 3,
    members: observation.service.members.length,
    planned: planned.kind,
    refusals: planned.kind === 'refused' ? planned.refusals.map(describeRefusal) : [],
    asked: asked.kind,
    release: releaseSchema.parse(release).nodes.length,
    settings: settingsSchema.parse({ bakeMs: 20_000 }).bakeMs,
    numbers: [quorumOf(3), quorumOf(5), toleranceOf(5)],
    text: spanText(90_000) !== '',
  };
}
