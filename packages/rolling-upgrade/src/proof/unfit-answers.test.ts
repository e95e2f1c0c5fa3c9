import { expect, test } from 'vitest';
import { Scenario } from '../simulator/index.js';

/** Creates a cluster in which these members lack a value for some time after their start. Returns the end, the waits and the duration. */
async function createWithUnfit(nodes: readonly string[], forMs: number) {
  const scenario = new Scenario({ seed: 7, nodes: 3, running: 'nothing' });
  const { time } = scenario.world;
  const plan = await scenario.mustPlan('create', '1');
  const hands = scenario.hands();
  const { driver } = hands.ports;
  const observe = driver.look.bind(driver);
  const unfit = { kind: 'silent', because: 'version: status.release has no value', isUnfit: true } as const;
  let since: number | undefined;
  const look: typeof observe = async (...given) => {
    const seen = await observe(...given);
    if (seen.members.every(({ answer }) => answer.kind === 'answered')) since ??= time.now;
    const isLacking = time.now - (since ?? time.now) < forMs;
    const members = seen.members.map((one) =>
      isLacking && one.answer.kind === 'answered' && nodes.includes(one.node)
        ? { ...one, answer: unfit }
        : one,
    );
    return { ...seen, members };
  };
  Object.assign(driver, { look });
  const waits = new Set<string>();
  const end = await scenario.runOnce(plan, hands, (event) => {
    if (event.kind === 'waiting')
      for (const { says } of event.waits.flatMap((wait) => wait.for)) waits.add(says);
  });
  return { end, waits: [...waits], tookMs: time.now - (since ?? 0) };
}

const all = ['kv-1', 'kv-2', 'kv-3'];
const cause = 'kv-1: its answer does not fit the description: version: status.release has no value';

test('a path that fits no member is named in the wait, and halts the run after a minute', async () => {
  const { end, waits, tookMs } = await createWithUnfit(all, Infinity);
  expect(waits).toContain(cause);
  expect(end).toMatchObject({ halt: { because: expect.stringContaining(cause) as unknown } });
  expect(tookMs).toBeLessThan(70_000);
});

test.each([
  [all, 45_000],
  [['kv-1'], 120_000],
])('the run waits for %j, which lack a value for %i ms', async (nodes, forMs) => {
  expect((await createWithUnfit(nodes, forMs)).end).toMatchObject({ outcome: 'done' });
});
