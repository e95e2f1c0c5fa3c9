import { describe, expect, test } from 'vitest';
import { replay } from '../journal/advance.js';
import { knownRoots } from '../journal/known-roots.js';
import { nothingYet } from '../journal/progress.js';
import type { StepName } from '../model/step-name.js';
import type { RunEvent } from '../perform/events.js';
import { aftermath, type Ended, type Listener, Scenario } from '../simulator/index.js';
import { wrongAfter } from '../test-support/story.js';

const strategy = 'replace-root-volume';

function threeNodes(): Scenario {
  const scenario = new Scenario({ seed: 2, nodes: 3, strategy });
  // Put a file that is in no image on each root volume, to show later whether a rollback restored that volume.
  for (const machine of scenario.world.cloud.machines.values())
    if (machine.root !== null) machine.root = { ...machine.root, files: ['made-by-hand'] };
  return scenario;
}

function rootOf({ world }: Scenario, instance = 'i-001') {
  return world.cloud.machines.get(instance)?.root ?? null;
}

function passed(event: RunEvent, step: StepName): boolean {
  return (
    event.kind === 'recorded' && event.entry.fact.kind === 'step-passed' && event.entry.fact.step === step
  );
}

function counting(fact: 'step-reopened', into: string[]): Listener {
  return (event) => {
    if (event.kind === 'recorded' && event.entry.fact.kind === fact) into.push(event.entry.fact.step);
  };
}

/** The expected end of a run whose first node was rolled back to its old root volume. */
const wentBack = (because: RegExp): object => ({
  kind: 'halted',
  halt: {
    subject: 'kv-1',
    step: 'retire-old',
    because: expect.stringMatching(because) as string,
    next: [{ command: 'resume' }, { command: 'abort' }],
  },
});

describe('a root volume is replaced', () => {
  test('and the node keeps instance, data volume, address and member', async () => {
    const scenario = threeNodes();
    const before = await scenario.observe();
    const plan = await scenario.mustPlan('upgrade', '2');
    expect(await scenario.runOnce(plan)).toMatchObject({ kind: 'finished', outcome: 'done' });
    expect(wrongAfter({ scenario, plan })).toEqual([]);
    const after = await scenario.observe();
    const identity = ({ cloud, service }: typeof before): object => ({
      instances: cloud.instances.map(({ id, node }) => [id, node]),
      volumes: cloud.volumes.map(({ id, attachment }) => [id, attachment]),
      members: service.members.map(({ answer }) => (answer.kind === 'answered' ? answer.member : null)),
    });
    expect(identity(after)).toEqual(identity(before));
    expect(scenario.world.effects.get('launch')).toBeUndefined();
    expect(scenario.world.effects.get('replace-root')).toBe(3);
  });

  test.each([
    ['failed', /task-1 failed$/],
    ['failed-detached', /without a root volume$/],
    ['mute', /the instance is unreachable on root volume vol-root-1$/],
  ] as const)('after a task that ends %s the node is rolled back automatically', async (end, because) => {
    const scenario = threeNodes();
    const plan = await scenario.mustPlan('upgrade', '2');
    scenario.world.roots.ends.push(end);
    expect(await scenario.runOnce(plan)).toMatchObject(wentBack(because));
    expect(scenario.world.service.upVoters()).toHaveLength(3);
    // The rollback must restore the old root volume, because the old image lacks the manually created file.
    expect(rootOf(scenario)).toMatchObject({ image: 'ami-1', files: ['made-by-hand'] });
    expect([...scenario.world.roots.free.keys()]).toEqual([]);
    await scenario.ask('resume', 'the cause is mended');
    expect(await scenario.runOnce(null)).toMatchObject({ kind: 'finished', outcome: 'done' });
    expect(aftermath(scenario.world, plan)).toEqual([]);
  });

  test('a rolled-back node is retried with new idempotency tokens', async () => {
    const scenario = threeNodes();
    const plan = await scenario.mustPlan('upgrade', '2');
    scenario.world.roots.ends.push('failed');
    await scenario.runOnce(plan);
    await scenario.ask('resume', 'the key may be used again');
    const results: string[] = [];
    const end = await scenario.runOnce(null, scenario.hands(), (event) => {
      if (event.kind !== 'recorded' || event.entry.fact.kind !== 'effect-done') return;
      const { subject, result } = event.entry.fact;
      if (subject === 'kv-1') results.push(...Object.values(result).map(String));
    });
    expect(end).toMatchObject({ kind: 'finished' });
    // Reusing the first attempt's results would give snapshots with older data, and a task that has already failed.
    expect(results).toEqual(expect.not.arrayContaining(['snap-001']));
    expect(results).toEqual(expect.arrayContaining(['snap-002', 'snap-root-2', 'task-2']));
  });

  test('a replacement that the cloud refuses leaves no node down', async () => {
    const scenario = threeNodes();
    const plan = await scenario.mustPlan('upgrade', '2');
    const hands = scenario.hands();
    const { roots } = hands.ports;
    if (roots === undefined) throw new Error('the simulator has root volumes');
    roots.replace = () => Promise.resolve({ kind: 'refused', because: 'the image is smaller than the root' });
    expect(await scenario.runOnce(plan, hands)).toMatchObject(wentBack(/smaller than the root$/));
    expect(scenario.world.service.upVoters()).toHaveLength(3);
  });

  test('an unbootable root volume is created again, also in a rollback', async () => {
    const scenario = threeNodes();
    const plan = await scenario.mustPlan('upgrade', '2');
    scenario.world.roots.ends.push('mute', 'mute');
    expect(await scenario.runOnce(plan)).toMatchObject(
      wentBack(/the instance is unreachable on root volume vol-root-1$/),
    );
    expect(rootOf(scenario)).toMatchObject({ id: 'vol-root-3', image: 'ami-1', files: ['made-by-hand'] });
    expect([...scenario.world.roots.free.keys()]).toEqual([]);
  });

  test.each([
    ['is still pending', { snapshotMs: 600_000 }],
    ['has failed', { badSnapshots: 1 }],
  ])('an old root volume that no longer boots is restored although its snapshot %s', async (_, fault) => {
    const scenario = threeNodes();
    const plan = await scenario.mustPlan('upgrade', '2');
    Object.assign(scenario.world.roots, fault).ends.push('failed-detached', 'mute');
    expect(await scenario.runOnce(plan)).toMatchObject(wentBack(/without a root volume$/));
    expect(rootOf(scenario)).toMatchObject({ image: 'ami-1', files: ['made-by-hand'] });
  });

  test('a rollback that also fails halts with the node down, and names the snapshot', async () => {
    const scenario = threeNodes();
    const plan = await scenario.mustPlan('upgrade', '2');
    scenario.world.roots.ends.push('failed-detached', 'failed-detached', 'failed-detached');
    const end = await scenario.runOnce(plan);
    expect(end).toMatchObject({
      kind: 'halted',
      halt: { subject: 'kv-1', step: 'replace-root', next: [{ command: 'resume' }, {}, {}] },
    });
    expect(safeIn(end)).toContain('The snapshot snap-root-1 is a copy of that root volume.');
    await scenario.ask('resume', 'the volumes can be attached again');
    expect(await scenario.runOnce(null)).toMatchObject(wentBack(/without a root/));
    expect(rootOf(scenario)).toMatchObject({ image: 'ami-1', files: ['made-by-hand'] });
  });

  test('a member that is serving keeps its new root volume although its instance is unreachable', async () => {
    const scenario = threeNodes();
    const plan = await scenario.mustPlan('upgrade', '2');
    const hands = scenario.hands();
    const guests = hands.ports.eyes.guests.bind(hands.ports.eyes);
    let isDeaf = false;
    hands.ports.eyes.guests = async (...asked) =>
      (await guests(...asked)).map((guest) =>
        isDeaf ? { ...guest, answer: { kind: 'silent', because: 'no SSH banner' } } : guest,
      );
    const end = await scenario.runOnce(plan, hands, (event) => (isDeaf ||= passed(event, 'replace-root')));
    expect(end).toMatchObject({ kind: 'halted', halt: { subject: 'kv-1', step: 'test-replacement' } });
    expect(rootOf(scenario)).toMatchObject({ image: 'ami-2' });
  });

  test('an image that does not mount the data has it mounted before its service counts', async () => {
    const scenario = threeNodes();
    const plan = await scenario.mustPlan('upgrade', '2');
    scenario.world.waitsForMount.add('ami-2');
    expect(await scenario.runOnce(plan)).toMatchObject({ kind: 'finished' });
    expect(scenario.world.effects.get('mount-volume')).toBe(3);
    expect(wrongAfter({ scenario, plan })).toEqual([]);
  });

  test('a snapshot of the old root that failed is taken again before that root goes', async () => {
    const scenario = threeNodes();
    const plan = await scenario.mustPlan('upgrade', '2');
    scenario.world.roots.badSnapshots = 2;
    const again: string[] = [];
    const end = await scenario.runOnce(plan, scenario.hands(), counting('step-reopened', again));
    expect(end).toMatchObject({ kind: 'finished' });
    expect(again.length).toBeGreaterThan(0);
    expect(aftermath(scenario.world, plan)).toEqual([]);
    const [newest] = knownRoots(replay(nothingYet, await scenario.world.journal.read(0))).filter(
      ({ node, snapshot }) => node === 'kv-1' && snapshot !== undefined,
    );
    const { snapshots } = scenario.world.roots.look({
      instances: [],
      volumes: [],
      tasks: [],
      snapshots: [newest?.snapshot ?? ''],
    });
    expect(snapshots).toMatchObject([{ volume: 'vol-root-of-i-001', state: 'completed' }]);
  });

  test('a node without a root volume is recovered by a rollback, once the cluster can spare it', async () => {
    const scenario = threeNodes();
    const plan = await scenario.mustPlan('upgrade', '2');
    scenario.world.roots.ends.push('failed-detached', 'failed-detached', 'failed-detached');
    expect(await scenario.runOnce(plan)).toMatchObject({ kind: 'halted' });
    await scenario.ask('abort', 'enough');
    expect(await scenario.runOnce(null)).toMatchObject({ kind: 'finished', left: ['kv-1'] });
    const back = await scenario.mustPlan('rollback', '1');
    expect(back.moves).toMatchObject([
      { node: 'kv-1', place: 'unhealthy', was: { snapshot: 'snap-root-1' } },
    ]);
    scenario.world.lose('kv-2');
    scenario.world.time.in(30_000, () => scenario.world.mend('kv-2'));
    const lostAt = scenario.world.time.now;
    let replacedAt = 0;
    const end = await scenario.runOnce(back, scenario.hands(), (event) => {
      if (event.kind === 'answered' && event.effect.kind === 'replace-root') replacedAt = event.at;
    });
    expect(end).toMatchObject({ kind: 'finished', outcome: 'done' });
    expect(replacedAt - lostAt).toBeGreaterThan(30_000);
    expect(rootOf(scenario)).toMatchObject({ image: 'ami-1', files: ['made-by-hand'] });
    expect(aftermath(scenario.world, back)).toEqual([]);
  });

  test('an abort during a rollback ends with the node healthy', async () => {
    const scenario = threeNodes();
    const plan = await scenario.mustPlan('upgrade', '2');
    scenario.world.roots.ends.push('failed-detached');
    let asked: Promise<unknown> | undefined;
    const end = await scenario.runOnce(plan, scenario.hands(), (event) => {
      if (event.kind === 'recorded' && event.entry.fact.kind === 'step-reopened')
        asked ??= scenario.ask('abort', 'not today');
    });
    await asked;
    expect(end).toEqual({ kind: 'finished', outcome: 'aborted', left: [] });
    expect(scenario.world.service.upVoters()).toHaveLength(3);
    expect(rootOf(scenario)).toMatchObject({ image: 'ami-1' });
  });

  test('a rollback that is killed at any point still recovers the node', { timeout: 60_000 }, async () => {
    for (let touch = 30; touch <= 80; touch += 1) {
      const scenario = threeNodes();
      const plan = await scenario.mustPlan('upgrade', '2');
      scenario.world.roots.ends.push('failed-detached');
      const end = await scenario.runToEnd(plan, [{ killAt: { touch, when: 'after' } }]);
      expect({ touch, end }).toMatchObject({ touch, end: wentBack(/./) });
      expect(scenario.world.sampler.violations).toEqual([]);
      expect(rootOf(scenario)).toMatchObject({ image: 'ami-1', files: ['made-by-hand'] });
    }
  });
});

test('after upgrade, rollback and upgrade, the image comes from Moult’s record and not from the cloud', async () => {
  const scenario = threeNodes();
  expect(await scenario.runOnce(await scenario.mustPlan('upgrade', '2'))).toMatchObject({ kind: 'finished' });
  const nothing = await scenario.plan('upgrade', scenario.release('2'));
  expect(nothing).toMatchObject({ kind: 'nothing-to-do' });
  // Allow the downgrade, because this test is not about version rules.
  scenario.rules.wayBack = () => ({ kind: 'allowed' });
  const back = await scenario.mustPlan('rollback', '1');
  expect(back.moves.map(({ node, was }) => [node, was?.image, was?.snapshot])).toEqual([
    ['kv-2', 'ami-2', 'snap-root-2'],
    ['kv-3', 'ami-2', 'snap-root-3'],
    ['kv-1', 'ami-2', 'snap-root-1'],
  ]);
  expect(await scenario.runOnce(back)).toMatchObject({ kind: 'finished' });
  expect(rootOf(scenario)).toMatchObject({ image: 'ami-1', files: ['made-by-hand'] });
  expect(scenario.world.cloud.machines.get('i-001')?.image).toBe('ami-2');
  const again = await scenario.mustPlan('upgrade', '2');
  expect(again.moves).toHaveLength(3);
  expect(await scenario.runOnce(again)).toMatchObject({ kind: 'finished' });
  expect(aftermath(scenario.world, again)).toEqual([]);
});

function safeIn(end: Ended): readonly string[] {
  return end.kind === 'halted' ? end.halt.safe : [];
}
