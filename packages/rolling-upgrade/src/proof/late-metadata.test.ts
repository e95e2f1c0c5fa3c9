import { expect, test } from 'vitest';
import { Scenario } from '../simulator/index.js';
import { wrongAfter } from '../test-support/story.js';

const minute = 60_000;

/** Creates five nodes. The first call to mount a volume sets a tag, which reaches its instance `lagMs` later. */
async function createWithLag(lagMs: number) {
  const scenario = new Scenario({ seed: 2, nodes: 5, running: 'nothing' });
  const { time } = scenario.world;
  const plan = await scenario.mustPlan('create', '1');
  const hands = scenario.hands();
  const mount = hands.ports.guests.mount.bind(hands.ports.guests);
  const taggedAt = new Map<string, number>();
  hands.ports.guests.mount = (effect, call) => {
    const since = taggedAt.get(effect.instance) ?? time.now;
    taggedAt.set(effect.instance, since);
    return time.now - since < lagMs
      ? Promise.resolve({ kind: 'again', because: 'the tag has not arrived' })
      : mount(effect, call);
  };
  const began = time.now;
  const end = await scenario.runOnce(plan, hands);
  return { scenario, plan, end, tookMs: time.now - began };
}

test('the nodes of a new cluster wait for their tags at the same time', async () => {
  const [prompt, late] = [await createWithLag(0), await createWithLag(minute)];
  expect(late.end).toMatchObject({ kind: 'finished', outcome: 'done' });
  expect(late.tookMs - prompt.tookMs).toBeLessThan(1.5 * minute);
  expect(wrongAfter(late)).toEqual([]);
});

test('if the tags never arrive, the halt says so', async () => {
  const { end } = await createWithLag(Infinity);
  expect(end).toMatchObject({ kind: 'halted' });
  expect(JSON.stringify(end)).toContain('the tag has not arrived');
});
