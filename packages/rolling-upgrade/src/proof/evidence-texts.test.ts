import { expect, test } from 'vitest';
import { othersWhole } from '../decide/gates/others-whole.js';
import { quorumWithoutNode } from '../decide/gates/quorum-without-node.js';
import { caughtUp, sentinelReadable, toleranceRestored } from '../decide/gates/whole-again.js';
import { moveOf, type NodeSite, nodeSite } from '../decide/site.js';
import type { Observation } from '../model/observation.js';
import { atStep, says, silence, type Writable } from '../test-support/at-step.js';

async function siteWith(change: (seen: Writable<Observation>) => void): Promise<NodeSite> {
  const { plan, progress, observation } = await atStep('take-down');
  const seen = structuredClone(observation) as Writable<Observation>;
  change(seen);
  return nodeSite({ plan, progress, observation: seen }, moveOf(plan, 'kv-1'));
}

const nodes = ['kv-1', 'kv-2', 'kv-3'];

function loseLeader(seen: Writable<Observation>): void {
  for (const node of nodes)
    says(seen, node, (answer) => Object.assign(answer, { healthy: false, leader: null }));
}

test('gates report an election as an election, and keep waiting', async () => {
  const here = await siteWith(loseLeader);
  for (const gate of [quorumWithoutNode, othersWhole, toleranceRestored])
    expect(gate(here)).toMatchObject({ kind: 'not-yet', says: 'the cluster is electing a leader' });
});

test('a lost quorum is not reported as an election', async () => {
  const here = await siteWith((seen) => {
    loseLeader(seen);
    silence(seen, 'kv-2');
    silence(seen, 'kv-3');
  });
  expect(quorumWithoutNode(here).says).toBe('0 of 2 others are healthy voters, 2 needed');
});

test.each([
  [1, '1 entry behind, 250 allowed'],
  [2, '2 entries behind, 250 allowed'],
])('a lag of %i is worded as "%s"', async (lag, text) => {
  const here = await siteWith((seen) => {
    for (const node of nodes) says(seen, node, (answer) => (answer.appliedIndex = node === 'kv-1' ? 0 : lag));
  });
  expect(caughtUp(here).says).toBe(text);
});

test.each([
  ['unread', 'the sentinel has not been read back yet'],
  ['missing', 'the sentinel is missing'],
] as const)('a sentinel that is %s is worded as "%s"', async (state, text) => {
  const here = await siteWith((seen) => {
    says(seen, 'kv-1', (answer) => (answer.sentinel = state));
  });
  expect(sentinelReadable(here).says).toBe(text);
});
