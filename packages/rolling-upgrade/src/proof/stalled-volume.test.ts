import { expect, test } from 'vitest';
import { gather } from '../perform/gather.js';
import { Scenario } from '../simulator/scenario.js';

test('no member is stopped while another one answers from memory, and its volume has stalled', async () => {
  const scenario = new Scenario({ seed: 2, nodes: 3 });
  const plan = await scenario.mustPlan('upgrade', '2');
  const { time } = scenario.world;
  const thawedAt = time.now + 60_000;
  const hands = scenario.hands();
  const { eyes } = hands.ports;
  const query = eyes.guests.bind(eyes);
  eyes.guests = async (instances) =>
    (await query(instances)).map(({ answer, ...guest }) => {
      if (answer.kind !== 'answered' || answer.volume.kind !== 'mounted') return { ...guest, answer };
      const isStalled = answer.volume.node === 'kv-3' && time.now < thawedAt;
      const volume = { ...answer.volume, ...(isStalled && { stall: { seconds: 12 } }) };
      return { ...guest, answer: { ...answer, volume } };
    });
  const stops: number[] = [];
  const end = await scenario.runOnce(plan, hands, (event) => {
    if (event.kind !== 'recorded' || event.entry.fact.kind !== 'effect-intended') return;
    if (event.entry.fact.step === 'take-down') stops.push(event.entry.at);
  });
  expect(end).toMatchObject({ kind: 'finished', outcome: 'done' });
  expect(Math.min(...stops)).toBeGreaterThanOrEqual(thawedAt);
});

test("a run does not count a stalled leader's lagging follower as healthy", async () => {
  const scenario = new Scenario({ seed: 2, nodes: 3 });
  const { ports } = scenario.hands();
  const { guests, service } = await scenario.observe();
  const problems = [{ kind: 'catching-up', message: 'it is two hours behind' }];
  Object.assign(service.members[0]?.answer ?? {}, { healthy: false, problems });
  const leader = guests[2]?.answer;
  if (leader?.kind === 'answered') Object.assign(leader.volume, { stall: { seconds: 12 } });
  ports.eyes.guests = () => Promise.resolve(guests);
  ports.driver.look = () => Promise.resolve(service);
  const seen = await gather(ports, scenario.world);
  expect(seen.service.members.map(({ answer }) => answer.kind === 'answered' && answer.healthy)).toEqual([
    false,
    true,
    false,
  ]);
});
