import { describe, expect, test } from 'vitest';
import type { Fact } from '../journal/fact.js';
import type { StepName } from '../model/step-name.js';
import type { ServiceRules } from '../plan/service-rules.js';
import { type Ended, Scenario, simRules } from '../simulator/index.js';
import { quick } from '../simulator/profile.js';

const oldRoot = 'vol-root-of-i-001';
const newRoot = 'vol-root-1';
const noDowngrade: ServiceRules = {
  ...simRules(),
  wayBack: () => ({ kind: 'refused', because: 'no downgrades' }),
};

function threeNodes(rules: ServiceRules = simRules()): Scenario {
  return new Scenario({ seed: 2, nodes: 3, strategy: 'replace-root-volume', rules });
}

function rootOf({ world }: Scenario): string | undefined {
  return world.cloud.machines.get('i-001')?.root?.id;
}

/** Runs a plan, or resumes the run in the journal, and stops immediately after a journal event for this step. */
async function stopAt(
  scenario: Scenario,
  step: StepName,
  kind: Fact['kind'] = 'step-started',
  isNew = true,
): Promise<void> {
  const hands = scenario.hands();
  await scenario.runOnce(isNew ? await scenario.mustPlan('upgrade', '2') : null, hands, (event) => {
    const fact = event.kind === 'recorded' ? event.entry.fact : null;
    if (fact?.kind === kind && 'step' in fact && fact.step === step) hands.wish = 'now';
  });
}

/** A scenario whose first node has served on its new root volume for a while, without any runner observing it. */
async function servedUnseen(rules?: ServiceRules): Promise<Scenario> {
  const scenario = threeNodes(rules);
  await stopAt(scenario, 'test-replacement');
  scenario.world.time.pass(120_000);
  return scenario;
}

async function startedEmpty(rules?: ServiceRules): Promise<Scenario> {
  const scenario = await servedUnseen(rules);
  const machine = scenario.world.cloud.machines.get('i-001');
  if (machine?.root == null) throw new Error('the node has a root');
  machine.root = { ...machine.root, startedEmpty: true };
  return scenario;
}

async function abort(scenario: Scenario): Promise<Ended> {
  await scenario.ask('abort', 'the image is bad');
  return scenario.runOnce(null);
}

describe('a member that wrote to its data unseen and then crashed', () => {
  test.each([
    ['is not downgraded against the rules', noDowngrade, newRoot],
    ['returns to its old root if the rules allow it', simRules(), oldRoot],
  ])('%s', async (_, rules, root) => {
    const scenario = await servedUnseen(rules);
    scenario.world.cloud.crashingImages.add('ami-2');
    await abort(scenario);
    expect(rootOf(scenario)).toBe(root);
  });

  test('is not downgraded if no member is known to run the old version', async () => {
    const scenario = await servedUnseen();
    scenario.world.cloud.crashingImages.add('ami-2');
    scenario.world.service.versions.set('ami-1', '2');
    await abort(scenario);
    expect(rootOf(scenario)).toBe(newRoot);
  });

  test('is not downgraded by a failed image test', async () => {
    const scenario = await servedUnseen(noDowngrade);
    scenario.world.cloud.crashingImages.add('ami-2');
    scenario.world.cloud.badImages.add('ami-2');
    expect(await scenario.runOnce(null)).toMatchObject({ halt: { step: 'test-replacement' } });
    expect(rootOf(scenario)).toBe(newRoot);
  });
});

test('a unit that never started returns to its old root although the service allows no downgrade', async () => {
  const scenario = threeNodes(noDowngrade);
  scenario.world.cloud.crashingImages.add('ami-2');
  await scenario.runOnce(await scenario.mustPlan('upgrade', '2'));
  expect(await abort(scenario)).toMatchObject({ outcome: 'aborted', left: [] });
  expect(rootOf(scenario)).toBe(oldRoot);
});

test.each(['start-service', 'prove'] as const)(
  'a member is not downgraded after its machine fails in %s',
  async (step) => {
    const scenario = threeNodes(noDowngrade);
    await stopAt(scenario, step);
    scenario.world.lose('kv-1');
    scenario.world.time.pass(120_000);
    await abort(scenario);
    expect(rootOf(scenario)).toBe(newRoot);
  },
);

test('a member whose machine fails is judged by the version that it reported', async () => {
  const scenario = threeNodes({
    ...simRules(),
    wayBack: (way) => (way.from === '3' ? noDowngrade : simRules()).wayBack(way),
  });
  scenario.world.service.versions.set('ami-2', '3');
  await stopAt(scenario, 'prove');
  scenario.world.lose('kv-1');
  scenario.world.time.pass(120_000);
  await abort(scenario);
  expect(rootOf(scenario)).toBe(newRoot);
});

describe('a member that serves from its data after an empty start', () => {
  test('returns to its old root if the rules and the quorum allow it', async () => {
    const scenario = await startedEmpty();
    expect(await scenario.runOnce(null)).toMatchObject({ halt: { step: 'retire-old' } });
    expect(rootOf(scenario)).toBe(oldRoot);
  });

  test('halts the run with the cause if the rules forbid the downgrade', async () => {
    const scenario = await startedEmpty(noDowngrade);
    const because = expect.stringMatching(/without its data.*no downgrades/) as string;
    expect(await scenario.runOnce(null)).toMatchObject({ halt: { because } });
    await abort(scenario);
    expect(rootOf(scenario)).toBe(newRoot);
  });

  test.each([
    ['fails before the decision', 'before'],
    ['fails after the decision', 'after'],
  ])('is not stopped if another node %s', async (_, when) => {
    const scenario = await startedEmpty();
    if (when === 'after') await stopAt(scenario, 'replace-root', 'step-reopened', false);
    scenario.world.lose('kv-2');
    const step = when === 'after' ? 'replace-root' : 'test-replacement';
    expect(await scenario.runOnce(null)).toMatchObject({ halt: { step } });
    expect([rootOf(scenario), scenario.world.service.upVoters()]).toEqual([newRoot, ['kv-1', 'kv-3']]);
  });
});

describe('an abort does not reboot a member that the runner cannot query', () => {
  test('if its machine reports that the new version is running', async () => {
    const scenario = await servedUnseen();
    scenario.world.service.wrongWays.set('kv-1', 'nothing');
    await abort(scenario);
    expect(rootOf(scenario)).toBe(newRoot);
  });

  test('if no other member responds', async () => {
    const scenario = await servedUnseen();
    for (const { name } of scenario.world.nodes) scenario.world.service.wrongWays.set(name, 'nothing');
    scenario.world.cloud.guest = (instance) => ({
      instance,
      at: scenario.world.time.now,
      answer: { kind: 'silent', because: 'no route' },
    });
    await abort(scenario);
    expect(rootOf(scenario)).toBe(newRoot);
  });
});

describe('after a long absence of any runner', () => {
  test('a call gets the whole deadline from its response', async () => {
    const profile = { ...quick };
    const scenario = new Scenario({ seed: 2, nodes: 3, strategy: 'replace-root-volume', profile });
    await stopAt(scenario, 'replace-root');
    scenario.world.time.pass(1_200_000);
    profile.attachMs = 50_000;
    expect(await scenario.runOnce(null)).toMatchObject({ outcome: 'done' });
  });

  test('an unanswered call is repeated for the whole deadline', async () => {
    const scenario = threeNodes();
    await stopAt(scenario, 'replace-root', 'effect-intended');
    const { time, roots } = scenario.world;
    time.pass(1_200_000);
    const until = time.now + 200_000;
    const replace = roots.replace.bind(roots);
    roots.replace = (effect, call) =>
      time.now < until ? { kind: 'again', because: 'throttled' } : replace(effect, call);
    expect(await scenario.runOnce(null)).toMatchObject({ outcome: 'done' });
  });
});

test('a rollback plan waits for the snapshot if the cloud rejects the kept volume', async () => {
  const scenario = threeNodes();
  const { roots, service, cloud } = scenario.world;
  roots.snapshotMs = 300_000;
  service.sickImages.add('ami-2');
  await stopAt(scenario, 'prove');
  await abort(scenario);
  roots.snapshotMs = null;
  const replace = roots.replace.bind(roots);
  const sources: string[] = [];
  roots.replace = (effect, call) => {
    sources.push(effect.by.kind);
    return effect.by.kind === 'volume'
      ? { kind: 'refused', because: 'not encrypted' }
      : replace(effect, call);
  };
  expect(await scenario.runOnce(await scenario.mustPlan('rollback', '1'))).toMatchObject({ outcome: 'done' });
  expect([sources, cloud.machines.get('i-001')?.root?.image]).toEqual([['volume', 'snapshot'], 'ami-1']);
});
