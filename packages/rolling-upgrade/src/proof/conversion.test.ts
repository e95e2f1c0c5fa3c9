import { expect, test } from 'vitest';
import { replay } from '../journal/advance.js';
import { nothingYet } from '../journal/progress.js';
import type { Plan } from '../plan/plan.js';
import { aftermath, Scenario } from '../simulator/index.js';
import { planned, scenarioHere, versions } from '../test-support/converting.js';
import { selectStride } from '../test-support/sweeps.js';

async function converted(): Promise<Scenario> {
  const scenario = scenarioHere();
  expect(await scenario.runToEnd(await planned(scenario))).toMatchObject({ outcome: 'done' });
  return scenario;
}

const steps = async (scenario: Scenario): Promise<readonly string[]> =>
  (await scenario.world.journal.read(0)).flatMap(({ fact }) =>
    fact.kind === 'step-passed' && fact.subject.startsWith('cluster.') ? [fact.step] : [],
  );

/** Classifies the last cluster-level volume snapshot: `at rest` if it was taken of a follower, after every member has switched. */
async function snapshotOfLeftData(scenario: Scenario): Promise<'at rest' | 'none' | 'too early'> {
  const effects = (await scenario.world.journal.read(0)).flatMap(({ fact }) =>
    fact.kind === 'effect-intended' && fact.subject.startsWith('cluster.') ? [fact.effect] : [],
  );
  const at = effects.findLastIndex(({ kind }) => kind === 'snapshot-volume');
  const [snapshot, order] = [effects[at], effects[at - 1]];
  if (snapshot?.kind !== 'snapshot-volume') return 'none';
  if (order?.kind !== 'convert-data' || order.then.length > 0 || order.act === 'convert') return 'too early';
  const node = scenario.world.nodes.find(({ volume }) => volume === snapshot.volume)?.name;
  const isFollower =
    order.act === 'restore'
      ? node === order.node
      : !scenario.world.service.data.convertedInPlace.has(node ?? '');
  // Without `per: 'attempt'`, the cloud would return the older snapshot that was taken when the node was replaced.
  const isNew = snapshot.per === 'attempt';
  return isFollower && isNew ? 'at rest' : 'too early';
}

test('every node gets the image first; then one member converts, and the others copy it', async () => {
  const scenario = scenarioHere();
  const plan = await planned(scenario);
  expect(plan.conversion).toEqual({ way: 'forth', from: '2' });
  expect(plan.cautions).toContain('It takes a while.');
  expect(await scenario.runOnce(plan)).toMatchObject({ kind: 'finished', outcome: 'done' });
  expect(await versions(scenario)).toEqual(['3', '3', '3']);
  expect(aftermath(scenario.world, plan)).toEqual([]);
  expect(await snapshotOfLeftData(scenario)).toBe('at rest');
  expect(await steps(scenario)).toEqual([
    'set-guard',
    'check-data',
    'convert-data',
    'copy-data',
    'snapshot-volume',
    'restore-guard',
  ]);
  expect(await scenario.plan('upgrade', scenario.release('3', { convertsFrom: '2' }))).toMatchObject({
    kind: 'nothing-to-do',
  });
});

test('an image without the old version is refused', async () => {
  const scenario = scenarioHere();
  const refusal = { kind: 'version-path', because: '3 has another data format' };
  expect(await scenario.plan('upgrade', scenario.release('3'))).toMatchObject({
    kind: 'refused',
    refusals: [refusal, refusal, refusal],
  });
});

const blocked = { convertsFrom: '2', conversionBlocker: 'it is unsafe' };

test('an image that must not convert is refused before a node is replaced', async () => {
  const scenario = scenarioHere();
  const refusal = { kind: 'version-path', because: 'it is unsafe' };
  expect(await scenario.plan('upgrade', scenario.release('3', blocked))).toMatchObject({
    kind: 'refused',
    refusals: [refusal, refusal, refusal],
  });
});

test.each([{ convertsFrom: '2' }, blocked])('a repair keeps the old data: %j', async (image) => {
  const scenario = scenarioHere();
  const repair = await scenario.plan('heal', scenario.release('3', image));
  if (repair.kind !== 'planned') throw new Error(JSON.stringify(repair));
  expect(await scenario.runOnce(repair.plan)).toMatchObject({ kind: 'finished', outcome: 'done' });
  expect(await versions(scenario)).toEqual(['2', '2', '2']);
});

test('nodes that have the image already are not replaced: their data is converted', async () => {
  const scenario = scenarioHere();
  const first = await planned(scenario);
  const hands = scenario.hands();
  await scenario.runOnce(first, hands, (event) => {
    if (event.kind === 'recorded' && event.entry.fact.kind === 'step-started')
      if (event.entry.fact.step === 'check-data') hands.wish = 'safe-point';
  });
  await scenario.ask('abort', 'the data is to stay for now');
  expect(await scenario.runOnce(null)).toMatchObject({ kind: 'finished', outcome: 'aborted', left: [] });
  expect(await versions(scenario)).toEqual(['2', '2', '2']);
  const second = await planned(scenario);
  expect(second.moves).toEqual([]);
  // No run has written a marker key, as in a cluster that was re-created with this image on kept volumes.
  scenario.world.service.sentinelAt = null;
  expect(await scenario.runOnce(second)).toMatchObject({ kind: 'finished', outcome: 'done' });
  expect(await versions(scenario)).toEqual(['3', '3', '3']);
});

// Safety rule: members with different data formats cannot form a cluster, so a run must never stop in that state.
test('a stop or abort during a conversion waits for it to finish', async () => {
  for (const stopRequest of ['pause', 'abort', 'safe-point'] as const) {
    const scenario = scenarioHere();
    const hands = scenario.hands();
    const asked: Promise<unknown>[] = [];
    const end = await scenario.runOnce(await planned(scenario), hands, (event) => {
      if (event.kind !== 'recorded' || event.entry.fact.kind !== 'effect-intended') return;
      if (event.entry.fact.step !== 'convert-data') return;
      if (stopRequest === 'safe-point') hands.wish = stopRequest;
      else asked.push(scenario.ask(stopRequest, 'enough'));
    });
    await Promise.all(asked);
    expect([stopRequest, end.kind]).toEqual([
      stopRequest,
      { pause: 'paused', abort: 'finished', 'safe-point': 'interrupted' }[stopRequest],
    ]);
    expect(await versions(scenario)).toEqual(['3', '3', '3']);
  }
});

// Safety rule: a member that is down lacks the leader's last commits, and would need a full copy immediately.
test.each(['kv-1', 'kv-2', 'kv-3'])('no conversion starts while a member is down: %s', async (lost) => {
  const scenario = scenarioHere();
  const plan = await planned(scenario);
  const hands = scenario.hands();
  // The member is lost between two runners, so the second one observes the loss before it decides.
  await scenario.runOnce(plan, hands, (event) => {
    if (event.kind === 'recorded' && event.entry.fact.kind === 'step-passed')
      if (event.entry.fact.step === 'check-data') hands.wish = 'now';
  });
  scenario.world.lose(lost);
  scenario.world.time.pass(plan.settings.leaseMs);
  const end = await scenario.runOnce(null);
  expect(end).toMatchObject({ kind: 'halted', halt: { step: 'convert-data' } });
  expect(scenario.world.service.data.converted.size).toBe(0);
  const orders = (await scenario.world.journal.read(0)).flatMap(({ fact }) =>
    fact.kind === 'effect-intended' && fact.effect.kind === 'convert-data' ? [fact.effect.act] : [],
  );
  expect(orders).not.toContain('convert');
});

test('unconvertible data halts the run before anything is stopped, and the run resumes once that is fixed', async () => {
  const scenario = scenarioHere();
  scenario.world.service.inconvertible = 'a column of type abstime';
  const plan = await planned(scenario);
  expect(await scenario.runOnce(plan)).toMatchObject({
    kind: 'halted',
    halt: { step: 'check-data', because: 'a column of type abstime' },
  });
  expect(await versions(scenario)).toEqual(['2', '2', '2']);
  scenario.world.service.inconvertible = null;
  await scenario.ask('resume', 'the column is gone');
  expect(await scenario.runOnce(null)).toMatchObject({ kind: 'finished', outcome: 'done' });
  expect(await versions(scenario)).toEqual(['3', '3', '3']);
});

test('a conversion that fails leaves the cluster as it was, and can be aborted', async () => {
  const scenario = scenarioHere();
  const plan = await planned(scenario);
  const hands = scenario.hands();
  const end = await scenario.runOnce(plan, hands, (event) => {
    if (event.kind === 'recorded' && event.entry.fact.kind === 'step-passed')
      if (event.entry.fact.step === 'check-data') scenario.world.service.inconvertible = 'no room';
  });
  expect(end).toMatchObject({ kind: 'halted', halt: { step: 'convert-data', because: 'no room' } });
  await scenario.ask('abort', 'not today');
  expect(await scenario.runOnce(null)).toMatchObject({ kind: 'finished', outcome: 'aborted', left: [] });
  expect(await versions(scenario)).toEqual(['2', '2', '2']);
  expect(scenario.world.service.guard['cleanup']).toBe('true');
});

test('a run whose converting machine is lost can be aborted once another member leads', async () => {
  const scenario = scenarioHere();
  const end = await scenario.runOnce(await planned(scenario), scenario.hands(), (event) => {
    if (event.kind === 'recorded' && event.entry.fact.kind === 'effect-intended')
      if (event.entry.fact.step === 'convert-data') scenario.world.lose(scenario.world.service.leader ?? '');
  });
  expect(end).toMatchObject({ kind: 'halted', halt: { step: 'convert-data' } });
  scenario.world.service.converts = null;
  await scenario.ask('abort', 'its machine is gone');
  expect(await scenario.runOnce(null)).toMatchObject({ kind: 'finished', outcome: 'aborted' });
  expect((await versions(scenario)).filter((version) => version === '2')).toHaveLength(2);
});

test('if another member becomes leader after a refusal, that member converts', async () => {
  const scenario = scenarioHere();
  const plan = await planned(scenario);
  await scenario.runOnce(plan, scenario.hands(), (event) => {
    if (event.kind === 'recorded' && event.entry.fact.kind === 'step-passed')
      if (event.entry.fact.step === 'check-data') scenario.world.service.inconvertible = 'another one leads';
  });
  const before = scenario.world.service.leader ?? '';
  scenario.world.service.transfer(before, before === 'kv-1' ? 'kv-2' : 'kv-1');
  scenario.world.service.inconvertible = null;
  await scenario.ask('resume', 'try again');
  expect(await scenario.runOnce(null)).toMatchObject({ kind: 'finished', outcome: 'done' });
  const told = (await scenario.world.journal.read(0)).flatMap(({ fact }) =>
    fact.kind === 'effect-done' && fact.step === 'convert-data' ? [fact] : [],
  );
  expect(told).toHaveLength(1);
  expect(await versions(scenario)).toEqual(['3', '3', '3']);
  expect((await scenario.world.journal.read(0)).map(({ fact }) => fact)).toContainEqual(
    expect.objectContaining({
      kind: 'effect-intended',
      step: 'convert-data',
      effect: expect.objectContaining({ node: scenario.world.service.leader }) as unknown,
    }),
  );
});

// Safety rule: a problem caused by the new image must not block the rollback that fixes it.
test('an unsafe setting from the image blocks an upgrade, but not a rollback', async () => {
  const scenario = new Scenario({ seed: 3, nodes: 3, running: '2' });
  const because = 'it sorts text in another order';
  scenario.world.service.unsafe = [{ node: 'kv-1', setting: 'locales', value: 'shop', because, by: 'image' }];
  expect(await scenario.plan('upgrade', scenario.release('3'))).toMatchObject({
    kind: 'refused',
    refusals: [{ kind: 'unsafe-setting' }],
  });
  const plan = await scenario.plan('rollback', {
    ...scenario.release('1'),
    serviceVersion: '2',
  });
  expect(plan).toMatchObject({ kind: 'planned' });
  scenario.world.service.versions.set('ami-1', '2');
  expect(await scenario.runOnce(plan.kind === 'planned' ? plan.plan : null)).toMatchObject({
    outcome: 'done',
  });
});

test('a rollback restores the old data, and then the old image', async () => {
  const scenario = await converted();
  const plan = await scenario.mustPlan('rollback', '2');
  expect(plan).toMatchObject({ conversion: { way: 'back', from: '3' }, cautions: ['Writes are lost.'] });
  expect(await scenario.runOnce(plan)).toMatchObject({ kind: 'finished', outcome: 'done' });
  expect(await versions(scenario)).toEqual(['2', '2', '2']);
  expect(await snapshotOfLeftData(scenario)).toBe('at rest');
  expect(aftermath(scenario.world, plan)).toEqual([]);
});

test.each(['forth', 'back'] as const)(
  '%s, it survives kills before and after I/O calls',
  { timeout: 120_000 },
  async (way) => {
    const begin = async (): Promise<{ scenario: Scenario; plan: Plan }> => {
      const scenario = way === 'forth' ? scenarioHere() : await converted();
      const plan = way === 'forth' ? await planned(scenario) : await scenario.mustPlan('rollback', '2');
      return { scenario, plan };
    };
    const quiet = await begin();
    const hands = quiet.scenario.hands();
    await quiet.scenario.runOnce(quiet.plan, hands);
    const expected = way === 'forth' ? '3' : '2';
    for (let touch = 1; touch <= hands.touches; touch += selectStride(7))
      for (const when of ['before', 'after'] as const) {
        const { scenario, plan } = await begin();
        const last = await scenario.runToEnd(plan, [{ killAt: { touch, when } }, { loseAnswers: 'all' }]);
        const found = {
          touch,
          when,
          last: last.kind,
          versions: await versions(scenario),
          wrong: aftermath(scenario.world, plan),
        };
        expect(found).toEqual({
          touch,
          when,
          last: 'finished',
          versions: [expected, expected, expected],
          wrong: [],
        });
      }
  },
);

test('a journal with a conversion round-trips', async () => {
  const scenario = await converted();
  const entries = await scenario.world.journal.read(0);
  const again = JSON.parse(JSON.stringify(entries)) as typeof entries;
  expect(replay(nothingYet, again)).toEqual(replay(nothingYet, entries));
});
