import { describe, expect, test } from 'vitest';
import type { RunEvent } from '../perform/events.js';
import { simRules } from '../simulator/index.js';
import { atStep, silence } from '../test-support/at-step.js';
import { createCluster, original } from '../test-support/described-cluster.js';
import { selectStride } from '../test-support/sweeps.js';

const isSent = (event: RunEvent, name: string) =>
  event.kind === 'answered' && event.effect.kind === 'service-call' && event.effect.name === name;

test('calls are sent in order, and undone in reverse before the health check', async () => {
  const cluster = createCluster();
  const { scenario, log } = cluster;
  await scenario.runOnce(await scenario.mustPlan('upgrade', '2'), scenario.hands(), (event) => {
    const fact = event.kind === 'recorded' ? event.entry.fact : null;
    if (fact?.kind === 'step-started' && ['take-down', 'prove'].includes(fact.step))
      log.push(`${fact.step} ${fact.subject}`);
  });
  const perNode = [
    'save allocation',
    'send allocation',
    'send drain',
    'take-down',
    'undo drain',
    'undo allocation',
    'send warm',
    'prove',
    'send balance',
  ];
  const both = ['kv-1', 'kv-2'].flatMap((node) => perNode.map((one) => `${one} ${node}`));
  expect(log.splice(0)).toEqual(['save balancer', 'send balancer', ...both, 'undo balancer', 'send format']);

  expect(await scenario.runOnce(await scenario.mustPlan('rollback', '1'))).toMatchObject({ outcome: 'done' });
  expect([log[0], log.at(-1)]).toEqual(['undo format', 'undo balancer']);
  expect(cluster.state()).toEqual(original);
});

// Safety rule: whatever interrupts a run, the service ends with the settings that it had.
test.each(['resumed', 'aborted'])(
  'a run that is killed after any call and then %s restores every setting',
  async (then) => {
    let killedWithChanges = 0;
    for (let touch = 3; ; touch += selectStride(1)) {
      const cluster = createCluster(1);
      const { scenario, world } = cluster;
      const plan = await scenario.mustPlan('upgrade', '2');
      if (
        (await scenario.runOnce(plan, scenario.hands({ killAt: { touch, when: 'after' } }))).kind !== 'killed'
      )
        break;
      if (cluster.settings.get('allocation') === 'changed') killedWithChanges += 1;
      world.time.pass(plan.settings.leaseMs);
      const end = await (then === 'aborted' ? cluster.abort() : scenario.runOnce(null));
      expect({ touch, end: end.kind, ...cluster.state() }).toEqual({ touch, end: 'finished', ...original });
    }
    expect(killedWithChanges).toBeGreaterThan(20 / selectStride(1));
  },
);

test('a setting is not read again when the step is repeated', async () => {
  const cluster = createCluster(3, simRules());
  cluster.answer = (request) => {
    if (request === 'send drain kv-3' && cluster.log.indexOf(request) === cluster.log.length - 1)
      cluster.world.service.leader = 'kv-3';
    return undefined;
  };
  expect(await cluster.upgrade()).toMatchObject({ outcome: 'done' });
  const sent = cluster.log.filter((one) => one.endsWith('allocation kv-3')).map((one) => one.split(' ')[0]);
  expect(sent).toEqual(['save', 'send', 'send', 'undo']);
  expect(cluster.state()).toEqual(original);
});

test('a prepared node that becomes the leader returns to service before the next one is prepared', async () => {
  const cluster = createCluster(3, simRules());
  cluster.answer = () => {
    if (cluster.log.length === 5) cluster.world.service.leader = 'kv-1';
    return undefined;
  };
  expect(await cluster.upgrade()).toMatchObject({ outcome: 'done' });
  expect(cluster.log.slice(4, 8)).toEqual([
    'send drain kv-1',
    'undo drain kv-1',
    'undo allocation kv-1',
    'save allocation kv-2',
  ]);
  expect(cluster.state()).toEqual(original);
});

test('an interrupt before the stop undoes the calls of the node, and the run can be resumed', async () => {
  const { scenario, world, state } = createCluster();
  const hands = scenario.hands();
  const end = await scenario.runOnce(await scenario.mustPlan('upgrade', '2'), hands, (event) => {
    if (isSent(event, 'drain')) hands.wish = 'safe-point';
  });
  expect(end).toEqual({ kind: 'interrupted', at: 'safe-point' });
  expect(state()).toEqual({ ...original, balancer: 'changed' });
  expect(world.effects.has('stop-service')).toBe(false);
  expect(await scenario.runOnce(null)).toMatchObject({ outcome: 'done' });
  expect(state()).toEqual(original);
});

test('an undo that needs a member which is down is left to the run that brings it back', async () => {
  const cluster = createCluster();
  const { scenario, world } = cluster;
  cluster.report = (node) => (node === 'kv-1' && world.effects.get('replace-root') === 1 ? 'silent' : {});
  expect(await cluster.upgrade()).toMatchObject({
    halt: {
      step: 'after-start',
      safe: expect.arrayContaining([expect.stringContaining('call drain')]) as unknown,
    },
  });
  expect(await cluster.abort()).toMatchObject({ outcome: 'aborted', left: ['kv-1'] });
  expect(cluster.state()).toEqual({ ...original, 'drain kv-1': 'changed' });

  cluster.report = () => ({});
  expect(await scenario.runOnce(await scenario.mustPlan('rollback', '1'))).toMatchObject({ outcome: 'done' });
  expect(cluster.state()).toEqual(original);
});

test('if an undo fails, no node is stopped any more, and the next plan has the saved values', async () => {
  const cluster = createCluster();
  const { scenario, world } = cluster;
  cluster.answer = (request) =>
    /send drain|undo balancer/.test(request) ? { kind: 'refused', because: '403' } : undefined;
  expect(await cluster.upgrade()).toMatchObject({ halt: { step: 'before-stop' } });
  expect(await cluster.abort()).toMatchObject({ halt: { step: 'undo-calls' } });

  cluster.answer = (request) =>
    request === 'undo balancer' ? { kind: 'refused', because: '403' } : undefined;
  await scenario.ask('resume', 'test');
  expect(await scenario.runOnce(null)).toMatchObject({
    halt: { because: expect.stringContaining('abort again') as unknown },
  });
  await cluster.abort();
  expect(await cluster.abort()).toMatchObject({ outcome: 'aborted' });

  cluster.answer = () => undefined;
  expect(await scenario.runOnce(await scenario.mustPlan('upgrade', '1'))).toMatchObject({ outcome: 'done' });
  expect(cluster.state()).toEqual(original);
  expect(world.effects.has('stop-service')).toBe(false);
});

test('a second abort skips only the undo that fails', async () => {
  const cluster = createCluster();
  cluster.answer = (request) => (request.includes('drain') ? { kind: 'refused', because: '404' } : undefined);
  await cluster.upgrade();
  expect(await cluster.abort()).toMatchObject({ halt: { step: 'undo-calls' } });
  expect(await cluster.abort()).toMatchObject({ outcome: 'aborted' });
  expect(cluster.state()).toEqual(original);
});

test('a member that runs but cannot join is rolled back, although its own checks and calls fail', async () => {
  const cluster = createCluster();
  const { scenario, world } = cluster;
  const isBroken = () => world.effects.get('replace-root') === 1;
  cluster.report = (node) =>
    isBroken() ? { sees: ['kv-2'], healthy: node === 'kv-2', stopBlockers: ['unknown'] } : {};
  cluster.answer = (request) =>
    isBroken() && request.includes('drain') ? { kind: 'refused', because: '503' } : undefined;
  expect(JSON.stringify(await cluster.upgrade())).toContain('after an abort, send them yourself: warm');
  expect(await cluster.abort()).toMatchObject({ outcome: 'aborted' });
  expect(await scenario.runOnce(await scenario.mustPlan('rollback', '1'))).toMatchObject({ outcome: 'done' });
  expect(cluster.state()).toEqual(original);
});

test("a call may take its own timeout, beyond the step's deadline", async () => {
  const cluster = createCluster(1);
  const until = cluster.world.time.now + 1_800_000;
  cluster.answer = (request) =>
    request.startsWith('send drain') && cluster.world.time.now < until
      ? { kind: 'again', because: 'running' }
      : undefined;
  expect(await cluster.upgrade()).toMatchObject({ outcome: 'done' });
});

test('roles set the order, and a rollback reverses it', async () => {
  const cluster = createCluster(4);
  const { scenario } = cluster;
  cluster.report = (node) => ({
    role: node < 'kv-3' ? { name: 'controller', rank: 1 } : { name: 'broker', rank: 0 },
  });
  const plan = await scenario.mustPlan('upgrade', '2');
  await scenario.runOnce(plan);
  const order = [plan, await scenario.mustPlan('rollback', '1')].map(({ moves }) =>
    moves.map(({ node }) => node).join(),
  );
  expect(order).toEqual(['kv-3,kv-4,kv-1,kv-2', 'kv-1,kv-2,kv-3,kv-4']);
});

// Safety rule: a member is stopped only while the service's own check allows it.
describe('safeToStop', () => {
  test.each([
    ['before', 0],
    ['between', 4],
    ['after', 5],
  ])('a blocker %s the calls halts the run with the node in service', async (_, afterCalls) => {
    const cluster = createCluster();
    cluster.report = () =>
      cluster.log.length < afterCalls ? {} : { stopBlockers: ['it has the only copy'] };
    const end = await cluster.upgrade();
    expect(end).toMatchObject({ halt: { step: 'before-stop' } });
    expect(cluster.state()).toEqual({ ...original, balancer: 'changed' });
    expect(cluster.log.includes('send drain kv-1')).toBe(afterCalls === 5);
    expect(JSON.stringify(end)).toContain('kv-1 is not safe to stop: it has the only copy');
    expect(cluster.log.includes('send allocation kv-1')).toBe(afterCalls > 0);
    expect(await cluster.abort()).toMatchObject({ outcome: 'aborted', left: [] });
    expect(cluster.world.effects.has('stop-service')).toBe(false);
    expect(cluster.state()).toEqual(original);
  });

  test('a member whose API is closed by its drain is returned to service', async () => {
    const cluster = createCluster();
    cluster.report = (node) => (cluster.settings.has(`drain ${node}`) ? 'silent' : {});
    const because = expect.stringContaining('kv-1 stopped answering after the call "drain"') as unknown;
    expect(await cluster.upgrade()).toMatchObject({
      halt: { because, next: [{ command: 'abort' }, { command: 'resume' }] },
    });
    expect(cluster.log.filter((request) => request === 'send drain kv-1')).toHaveLength(1);
    expect(cluster.state()).toEqual({ ...original, balancer: 'changed' });
    expect(cluster.world.effects.has('stop-service')).toBe(false);

    cluster.report = () => ({});
    await cluster.scenario.ask('resume', 'test');
    expect(await cluster.scenario.runOnce(null)).toMatchObject({ outcome: 'done' });
  });

  test.each([
    [{}, {}, /Reboot its instance/],
    [{ rebuild: true }, {}, /once its service is stopped$/],
    [
      {},
      { effect: { kind: 'service-call', act: 'send', name: 'drain' } },
      /after the call "drain", .* may stop$/,
    ],
  ])('a reboot of a silent member is suggested only if it can help: %j %j', async (move, sent, says) => {
    const at = await atStep('take-down', { strategy: 'replace-root-volume' });
    const decision = at.decide((seen, plan) => {
      plan.service.checksStop = true;
      Object.assign(plan.moves[0] ?? {}, move);
      Object.assign(at.progress.subjects['kv-1']?.steps ?? {}, {
        'before-stop': { kind: 'passed', ...sent },
      });
      silence(seen, 'kv-1');
    });
    const reasons = decision.kind === 'wait' ? decision.waits.flatMap((wait) => wait.for) : [];
    expect(reasons.find(({ on }) => on === 'safe-to-stop')?.says).toMatch(says);
  });

  test.each([
    ['reports no result', false, 'running', 'wait'],
    ['runs but does not answer', true, 'running', 'wait'],
    ['is stopped already', true, 'stopped', 'act'],
  ] as const)('a member that %s', async (_, isSilent, service, kind) => {
    const at = await atStep('take-down', { strategy: 'replace-root-volume' });
    const decision = at.decide((seen, plan) => {
      plan.service.checksStop = true;
      Object.assign(at.progress.subjects['kv-1']?.steps ?? {}, { 'before-stop': { kind: 'passed' } });
      if (isSilent) silence(seen, 'kv-1');
      for (const { answer } of seen.guests) Object.assign(answer, { service });
    });
    expect(decision.kind).toBe(kind);
  });
});

test('a member with a leader is not healthy again while it reports pending work', async () => {
  const cluster = createCluster(3, simRules());
  cluster.report = () => ({ waitsFor: ['its cache is cold'] });
  expect(await cluster.upgrade()).toMatchObject({
    halt: { step: 'prove', evidence: [{ says: 'its cache is cold' }] },
  });
});
