import { expect, test, vi } from 'vitest';
import { SimulatedOperator } from '../testing/simulated-operator.js';

test.each([
  ['replace kv-2 --rebuild', 3, ['lost in a rebuild']],
  ['replace kv-2', 3, null],
  ['restore', 3, ['lost in a restore']],
  ['plan', 5, ['lost in a resize']],
])("%s with %i nodes names the members' settings that it does not keep", async (command, nodes, warnings) => {
  const operator = new SimulatedOperator(3, nodes);
  const lostSettings = {
    rebuild: 'lost in a rebuild',
    resize: 'lost in a resize',
    restore: 'lost in a restore',
  };
  Object.assign(operator.service.definition, { lostSettings });
  await operator.run('backup');
  operator.edit({ nodes });
  const { exitCode, said } = await operator.run(command);
  expect(exitCode).toBe(0);
  expect(said.match(/lost in a \w+/g)).toEqual(warnings);
});

test('a member that is configured without a vote needs no repair', async () => {
  const operator = new SimulatedOperator();
  Object.assign(operator.service.definition, { roleNames: { leader: 'primary', follower: 'secondary' } });
  const createHands = operator.scenario.hands.bind(operator.scenario);
  vi.spyOn(operator.scenario, 'hands').mockImplementation((faults) => {
    const hands = createHands(faults);
    const observe = hands.ports.driver.look.bind(hands.ports.driver);
    const inspect = async (nodes: readonly string[]) => {
      const seen = await observe(nodes);
      const view = { leader: 'kv-1', voters: ['kv-1', 'kv-2'] };
      const members = seen.members.map((one) => ({
        ...one,
        answer: { ...one.answer, ...view, ...(one.node === 'kv-3' && { isNonVoter: true }) },
      }));
      return { ...seen, members };
    };
    Object.assign(hands.ports.driver, { look: inspect });
    return hands;
  });
  const { said, next, status } = await operator.run('status');
  expect(next).toBeNull();
  expect(said).not.toMatch(/unhealthy|not a member|2 of 3/);
  expect(status?.nodes.map(({ isHealthy }) => isHealthy)).toEqual([true, true, true]);
});
