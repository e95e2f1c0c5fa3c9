import { describe, expect, test } from 'vitest';
import { decide } from '../decide/decide.js';
import type { Fact } from '../journal/fact.js';
import type { ObservedGuest, Observation } from '../model/observation.js';
import type { StepName } from '../model/step-name.js';
import { aftermath, type Ended, Scenario, simRules } from '../simulator/index.js';
import { atStep, longWatched, silence, type Writable } from '../test-support/at-step.js';

const strategy = 'replace-root-volume';
const oldRoot = 'vol-root-of-i-001';
const aborted = { kind: 'finished', outcome: 'aborted', left: [] };

function threeNodes(): Scenario {
  return new Scenario({ seed: 2, nodes: 3, strategy });
}

function rootOf({ world }: Scenario): string | undefined {
  return world.cloud.machines.get('i-001')?.root?.id;
}

/** Runs the upgrade, and stops at once when a step of the first node has started. */
async function stopAt(scenario: Scenario, step: StepName): Promise<void> {
  const hands = scenario.hands();
  await scenario.runOnce(await scenario.mustPlan('upgrade', '2'), hands, (event) => {
    if (event.kind !== 'recorded' || event.entry.fact.kind !== 'step-started') return;
    if (event.entry.fact.step === step) hands.wish = 'now';
  });
}

async function timed(
  scenario: Scenario,
  ask?: 'abort' | 'pause' | 'resume',
): Promise<{ end: Ended; seconds: number }> {
  const begun = scenario.world.time.now;
  if (ask !== undefined) await scenario.ask(ask, 'the image is bad');
  const end = await scenario.runOnce(null);
  return { end, seconds: (scenario.world.time.now - begun) / 1000 };
}

async function factsOf({ world }: Scenario): Promise<readonly Fact[]> {
  return (await world.journal.read(0)).map(({ fact }) => fact);
}

function guestsSay(change: Partial<Extract<ObservedGuest['answer'], { kind: 'answered' }>>) {
  return (seen: Writable<Observation>): void => {
    for (const { answer } of seen.guests) Object.assign(answer, change);
  };
}

describe('a start without data', () => {
  test.each(['test-replacement', 'mount-volume', 'start-service', 'prove'] as const)(
    'rolls the node back although its member is serving: %s',
    async (step) => {
      const here = await atStep(step, { strategy });
      const decision = here.decide(guestsSay({ emptyStart: 'add a line' }), longWatched('kv-1', here));
      expect(decision).toMatchObject({ kind: 'reopen', step: 'replace-root', because: 'add a line' });
    },
  );

  test('is stopped first, and nothing is mounted over it', async () => {
    const scenario = threeNodes();
    scenario.world.forgetful.add('ami-2');
    const end = await scenario.runOnce(await scenario.mustPlan('upgrade', '2'));
    const because = expect.stringContaining('started without its data') as string;
    expect(end).toMatchObject({ kind: 'halted', halt: { subject: 'kv-1', because } });
    const effects = (await factsOf(scenario)).flatMap((fact) =>
      fact.kind === 'effect-intended' ? [fact.effect.kind] : [],
    );
    expect(effects.slice(-4)).toEqual(['replace-root', 'stop-service', 'replace-root', 'remove-root']);
  });

  test('is found wherever the runner is killed', { timeout: 60_000 }, async () => {
    for (let touch = 30; touch <= 80; touch += 1) {
      const scenario = threeNodes();
      scenario.world.forgetful.add('ami-2');
      const plan = await scenario.mustPlan('upgrade', '2');
      const end = await scenario.runToEnd(plan, [{ killAt: { touch, when: 'after' } }]);
      expect({ touch, end: end.kind, root: rootOf(scenario) }).toEqual({
        touch,
        end: 'halted',
        root: oldRoot,
      });
      expect(scenario.world.service.upVoters()).toHaveLength(3);
    }
  });

  test('long ago on the old root does not count', async () => {
    const scenario = threeNodes();
    for (const machine of scenario.world.cloud.machines.values())
      if (machine.root !== null) machine.root = { ...machine.root, startedEmpty: true };
    scenario.world.roots.ends.push('mute');
    const end = await scenario.runOnce(await scenario.mustPlan('upgrade', '2'));
    expect(end).toMatchObject({ kind: 'halted', halt: { step: 'retire-old' } });
    expect(rootOf(scenario)).toBe(oldRoot);
  });

  test('is prevented at later boots, also if the image mounted the data', async () => {
    const here = await atStep('mount-volume', { strategy });
    const decision = here.decide(guestsSay({ mountDependency: 'missing' }));
    expect(decision).toMatchObject({ kind: 'act', effect: { kind: 'mount-volume' } });
  });
});

describe('a restart loop', () => {
  test.each(['swap', strategy] as const)('halts start-service with the log: %s', async (name) => {
    const scenario = new Scenario({ seed: 2, nodes: 3, strategy: name });
    scenario.world.cloud.crashingImages.add('ami-2');
    const end = await scenario.runOnce(await scenario.mustPlan('upgrade', '2'));
    const because = 'the service keeps failing: no configuration file';
    expect(end).toMatchObject({ kind: 'halted', halt: { step: 'start-service', because } });
  });

  /** Halts an upgrade at a crashing canary, and resumes it. The service keeps crashing for another `seconds`. */
  async function resumeCrashing(seconds: number): Promise<Ended> {
    const scenario = new Scenario({ seed: 2, nodes: 3, strategy: 'swap' });
    const { cloud, time } = scenario.world;
    cloud.crashingImages.add('ami-2');
    await scenario.runOnce(await scenario.mustPlan('upgrade', '2'));
    await scenario.ask('resume', 'the configuration is fixed');
    const until = time.now + seconds * 1000;
    const crashes = cloud.crashes.bind(cloud);
    cloud.crashes = (machine) => time.now < until && crashes(machine);
    return scenario.runOnce(null);
  }

  test('does not halt a resumed run for a start attempt that began before the fix', async () => {
    expect(await resumeCrashing(20)).toMatchObject({ kind: 'finished', outcome: 'done' });
  });

  test('halts a resumed run again if the service still crashes after a minute', async () => {
    const because = 'the service keeps failing: no configuration file';
    expect(await resumeCrashing(Infinity)).toMatchObject({ kind: 'halted', halt: { because } });
  });

  test('halts at once after a pause, which is not a fix', async () => {
    const scenario = new Scenario({ seed: 2, nodes: 3, strategy: 'swap' });
    scenario.world.cloud.crashingImages.add('ami-2');
    await stopAt(scenario, 'save-snapshot');
    await timed(scenario, 'pause');
    const { end, seconds } = await timed(scenario, 'resume');
    expect(end).toMatchObject({ kind: 'halted', halt: { step: 'start-service' } });
    expect(seconds).toBeLessThan(60);
  });

  test('halts prove, unlike a single crash', async () => {
    const here = await atStep('prove');
    const crashed = (kind: 'failed' | 'restarting'): string =>
      here.decide((seen) => {
        silence(seen, 'kv-1');
        guestsSay({ crash: { kind, log: 'panic' } })(seen);
      }).kind;
    expect([crashed('failed'), crashed('restarting')]).toEqual(['halt', 'wait']);
  });
});

describe('an abort', () => {
  test.each(['take-down', 'replace-root', 'test-replacement', 'start-service', 'prove'] as const)(
    'returns a node that cannot start to its old root without a long wait: stopped at %s',
    async (step) => {
      const scenario = threeNodes();
      scenario.world.cloud.crashingImages.add('ami-2');
      await stopAt(scenario, step);
      const { end, seconds } = await timed(scenario, 'abort');
      expect(end).toEqual(aborted);
      expect(seconds).toBeLessThan(30);
      expect(rootOf(scenario)).toBe(oldRoot);
      expect(scenario.world.service.upVoters()).toHaveLength(3);
    },
  );

  test('does not boot the new root if the old one is still attached', async () => {
    const scenario = threeNodes();
    await stopAt(scenario, 'snapshot-volume');
    expect((await timed(scenario, 'abort')).end).toEqual(aborted);
    expect(scenario.world.effects.get('replace-root')).toBeUndefined();
  });

  test('leaves a root that does not boot before its deadline, but not while it may be booting', async () => {
    const scenario = threeNodes();
    scenario.world.roots.ends.push('mute');
    await stopAt(scenario, 'test-replacement');
    const { end, seconds } = await timed(scenario, 'abort');
    expect(end).toEqual(aborted);
    expect(seconds).toBeGreaterThan(60);
    expect(seconds).toBeLessThan(90);
  });

  test('does not downgrade a member that serves, and does not wait for an unhealthy one', async () => {
    const scenario = threeNodes();
    scenario.world.service.sickImages.add('ami-2');
    await stopAt(scenario, 'start-service');
    const { end, seconds } = await timed(scenario, 'abort');
    expect(end).toEqual({ ...aborted, left: ['kv-1'] });
    expect(seconds).toBeLessThan(60);
    expect(await factsOf(scenario)).toContainEqual(
      expect.objectContaining({ kind: 'step-started', step: 'prove' }),
    );
    expect(rootOf(scenario)).toBe('vol-root-1');
  });

  test('does not take one failed query for a member that is down', async () => {
    const { plan, progress, observation } = await atStep('start-service', { strategy });
    const seen = structuredClone(observation) as Writable<Observation>;
    seen.at += 120_000;
    for (const member of seen.service.members) member.at = seen.at;
    silence(seen, 'kv-1');
    const aborting = { ...progress, phase: { kind: 'aborting', because: 'no', after: null } } as const;
    const input = {
      plan,
      rules: simRules(),
      progress: aborting,
      observation: seen,
      watch: {},
      stop: 'none',
    } as const;
    expect(decide(input).decision).toMatchObject({ kind: 'wait', waits: [{ step: 'replace-root' }] });
  });
});

describe('the old root volume', () => {
  test('is reattached while its snapshot is pending', async () => {
    const scenario = threeNodes();
    scenario.world.roots.snapshotMs = 3_600_000;
    scenario.world.forgetful.add('ami-2');
    const end = await scenario.runOnce(await scenario.mustPlan('upgrade', '2'));
    expect(end).toMatchObject({ kind: 'halted', halt: { step: 'retire-old' } });
    expect(rootOf(scenario)).toBe(oldRoot);
  });

  test('is restored from its snapshot if the cloud rejects the volume', async () => {
    const scenario = threeNodes();
    scenario.world.roots.snapshotMs = 100_000;
    scenario.world.forgetful.add('ami-2');
    const hands = scenario.hands();
    const { roots } = hands.ports;
    if (roots === undefined) throw new Error('the simulator has root volumes');
    const replace = roots.replace.bind(roots);
    roots.replace = (effect, call) =>
      effect.by.kind === 'volume'
        ? Promise.resolve({ kind: 'refused', because: 'not encrypted' })
        : replace(effect, call);
    const end = await scenario.runOnce(await scenario.mustPlan('upgrade', '2'), hands);
    expect(end).toMatchObject({ kind: 'halted', halt: { step: 'retire-old' } });
    expect(scenario.world.cloud.machines.get('i-001')?.root).toMatchObject({
      id: 'vol-root-2',
      image: 'ami-1',
    });
  });

  test('is used by a rollback plan whose snapshot is pending', async () => {
    const scenario = threeNodes();
    scenario.world.roots.snapshotMs = 3_600_000;
    scenario.world.service.sickImages.add('ami-2');
    await stopAt(scenario, 'prove');
    await timed(scenario, 'abort');
    scenario.world.roots.snapshotMs = null;
    const back = await scenario.mustPlan('rollback', '1');
    expect(await scenario.runOnce(back)).toMatchObject({ kind: 'finished', outcome: 'done' });
    expect(rootOf(scenario)).toBe(oldRoot);
    expect(aftermath(scenario.world, back)).toEqual([]);
  });
});

describe('a deadline', () => {
  test.each([undefined, 'pause'] as const)('is not restarted by a runner that attaches: %s', async (ask) => {
    const scenario = threeNodes();
    scenario.world.service.sickImages.add('ami-2');
    await stopAt(scenario, 'prove');
    scenario.world.time.pass(600_000);
    const { end, seconds } = await timed(scenario, ask);
    expect(end).toMatchObject({ kind: 'halted', halt: { step: 'prove' } });
    expect(seconds).toBeLessThan(310);
  });

  test('is restarted by resume', async () => {
    const scenario = threeNodes();
    scenario.world.service.sickImages.add('ami-2');
    await scenario.runOnce(await scenario.mustPlan('upgrade', '2'));
    expect((await timed(scenario, 'resume')).seconds).toBeGreaterThan(900);
  });

  test('that expired without a runner leaves the next one time to finish', async () => {
    const scenario = threeNodes();
    await stopAt(scenario, 'prove');
    scenario.world.time.pass(1_000_000);
    expect((await timed(scenario)).end).toMatchObject({ kind: 'finished', outcome: 'done' });
  });
});
