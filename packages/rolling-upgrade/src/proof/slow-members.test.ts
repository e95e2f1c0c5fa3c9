import { expect, test } from 'vitest';
import { applyMemberMs } from '../decide/raise-member-timeout.js';
import { replay } from '../journal/advance.js';
import { nothingYet } from '../journal/progress.js';
import type { ObservedMember } from '../model/observation.js';
import type { Ports } from '../perform/ports.js';
import { ask } from '../perform/request.js';
import { Scenario } from '../simulator/scenario.js';

const minute = 60_000;

/** A creation whose members need 6 s for a query. `operate` is called once, after they have timed out for a while. */
async function createSlowly(operate: (scenario: Scenario) => Promise<unknown>) {
  const scenario = new Scenario({ seed: 1, nodes: 3, running: 'nothing' });
  const plan = await scenario.mustPlan('create', '2');
  const { time, journal } = scenario.world;
  const hands = scenario.hands();
  const { driver } = hands.ports;
  const state = { memberMs: 2_000, timeouts: 0, operatedAt: 0 };
  const observe: typeof driver.look = async (nodes) => {
    const seen = await driver.look(nodes);
    if (seen.members.some(({ answer }) => answer.kind === 'silent')) return seen;
    time.pass(Math.min(state.memberMs, 6_000));
    if (state.memberMs >= 6_000) return seen;
    state.timeouts += 1;
    if (state.timeouts === 10) {
      await operate(scenario);
      state.operatedAt = time.now;
    }
    const answer = { kind: 'silent', because: 'no answer within 2000 ms' } as const;
    return { ...seen, members: seen.members.map((one): ObservedMember => ({ ...one, answer })) };
  };
  const ports: Ports = {
    ...hands.ports,
    driver: { ...driver, look: observe },
    setMemberMs: (ms) => void (state.memberMs = ms),
  };
  const end = await scenario.runOnce(plan, Object.assign(hands, { ports }));
  return { scenario, end, entries: await journal.read(0), tookMs: time.now - state.operatedAt };
}

const raise = (scenario: Scenario, memberMs: number) =>
  ask(scenario.hands().ports, { kind: 'raise-member-timeout', memberMs, because: 'load', by: 'operator' });

test('a live runner applies a higher memberMs to its queries', async () => {
  const { end } = await createSlowly((scenario) => raise(scenario, 8_000));
  expect(end).toMatchObject({ kind: 'finished', outcome: 'done' });
});

test('a higher memberMs lets a run act on observations that take that long', async () => {
  const scenario = new Scenario({ seed: 1, nodes: 3 });
  const plan = await scenario.mustPlan('upgrade', '2');
  const hands = scenario.hands();
  const { driver } = hands.ports;
  const observe: typeof driver.look = (nodes) => {
    scenario.world.time.pass(6_000);
    return driver.look(nodes);
  };
  const ports = { ...hands.ports, driver: { ...driver, look: observe } };
  const end = await scenario.runOnce(plan, Object.assign(hands, { ports }), (event) => {
    if (event.kind === 'recorded' && event.entry.fact.kind === 'runner-attached') void raise(scenario, 8_000);
  });
  expect(end).toMatchObject({ kind: 'finished', outcome: 'done' });
});

test('a higher memberMs lengthens the lease beyond a call of three slow queries', async () => {
  const plan = await new Scenario({ seed: 1, nodes: 3 }).mustPlan('upgrade', '2');
  expect(applyMemberMs(plan, minute)).toMatchObject({
    hash: plan.hash,
    settings: { freshMs: 2 * minute, callMs: 3 * minute, leaseMs: 6 * minute },
  });
});

test('a higher memberMs is stored in a field, and also read from the reason that earlier versions stored', async () => {
  const { entries } = await createSlowly((scenario) => raise(scenario, 8_000));
  expect(entries.filter(({ by }) => by === 'operator').map(({ fact }) => fact)).toEqual([
    { kind: 'deadlines-raised', deadlinesMs: {}, memberMs: 8_000, because: 'load' },
  ]);
  const fact = { kind: 'deadlines-raised', deadlinesMs: {}, because: 'memberMs=7000: load' } as const;
  const earlier = entries.map((entry) => (entry.by === 'operator' ? { ...entry, fact } : entry));
  expect(replay(nothingYet, earlier).memberMs).toBe(7_000);
});

test("neither a lower value nor the text of a user's reason changes memberMs", async () => {
  const { entries } = await createSlowly(async (scenario) => {
    await raise(scenario, 8_000);
    await raise(scenario, 3_000);
    const request = { deadlinesMs: { prove: 60 * minute }, because: 'memberMs=9000: slow', by: 'operator' };
    await ask(scenario.hands().ports, { kind: 'raise-deadlines', ...request });
  });
  expect(replay(nothingYet, entries).memberMs).toBe(8_000);
});

test('the abort of a creation waits only a minute for started members to become healthy', async () => {
  const { scenario, end, tookMs } = await createSlowly((one) => one.ask('abort', 'too slow'));
  expect(end).toEqual({ kind: 'finished', outcome: 'aborted', left: ['kv-1', 'kv-2', 'kv-3'] });
  expect(tookMs).toBeGreaterThan(minute);
  expect(tookMs).toBeLessThan(2 * minute);
  expect((await scenario.plan('heal', scenario.release('2'))).kind).toBe('nothing-to-do');
});

test('the abort of a creation starts every member, however long that takes', async () => {
  const scenario = new Scenario({ seed: 1, nodes: 3, running: 'nothing' });
  const plan = await scenario.mustPlan('create', '2');
  const hands = scenario.hands();
  const { guests } = hands.ports;
  const startService: typeof guests.startService = async (effect, call) => {
    await scenario.ask('abort', 'wrong size');
    scenario.world.time.pass(25_000);
    return guests.startService(effect, call);
  };
  const ports = { ...hands.ports, guests: { ...guests, startService } };
  const end = await scenario.runOnce(plan, Object.assign(hands, { ports }));
  expect(end).toEqual({ kind: 'finished', outcome: 'aborted', left: [] });
});

test('the abort of an upgrade waits for its slow node until the deadline', async () => {
  const scenario = new Scenario({ seed: 1, nodes: 3 });
  const plan = await scenario.mustPlan('upgrade', '2');
  const last = plan.moves.at(-1)?.node ?? '';
  const end = await scenario.runOnce(plan, scenario.hands(), (event) => {
    if (event.kind !== 'recorded' || event.entry.fact.kind !== 'step-started') return;
    if (event.entry.fact.step !== 'prove' || event.entry.fact.subject !== last) return;
    scenario.world.service.wrongWays.set(last, 'nothing');
    void scenario.ask('abort', 'too slow');
  });
  expect(end).toMatchObject({ kind: 'halted', halt: { subject: last, step: 'prove' } });
});
