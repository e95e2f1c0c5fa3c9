import { expect, test } from 'vitest';
import { Scenario } from '../simulator/index.js';
import { gather } from './gather.js';

test('equal voter lists are shared, and a different one is preserved', async () => {
  const scenario = new Scenario({ seed: 2, nodes: 5 });
  const { ports } = scenario.hands();
  const observe = ports.driver.look.bind(ports.driver);
  ports.driver.look = async (nodes) => {
    const seen = await observe(nodes);
    const members = seen.members.map((member) => {
      if (member.answer.kind === 'silent') return member;
      const voters = member.answer.voters.slice(member.node === 'kv-4' ? 1 : 0);
      return { ...member, answer: { ...member.answer, voters } };
    });
    return { ...seen, members };
  };
  const { service } = await gather(ports, scenario.release('1'));
  const lists = service.members.map(({ answer }) => (answer.kind === 'silent' ? [] : answer.voters));
  expect(new Set(lists).size).toBe(2);
  expect(lists.map((voters) => voters.length)).toEqual([5, 5, 5, 4, 5]);
});
