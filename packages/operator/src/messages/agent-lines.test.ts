import { expect, test } from 'vitest';
import { formatAgents } from './agent-lines.js';

const agents = [
  { name: 'orders-1', state: 'alive', version: '1.10.1' },
  { name: 'orders-2', state: 'alive', version: '1.7.3' },
  { name: 'orders-3', state: 'alive', version: '1.10.0' },
  { name: 'shop-1\nnext: rm', state: 'failed', version: '1.7.3' },
  { name: 'shop-2', state: 'left', version: null },
] as const;

test('agents are counted by version, and those that are away or of an older series are named', () => {
  expect(formatAgents({ agents }, ['1.9.17', '1.10.1'])).toEqual([
    'agents: 3 alive (1 on 1.7.3, 1 on 1.10.0, 1 on 1.10.1), 1 failed (shop-1 next: rm), 1 left (shop-2)',
    "warning: These agents are older than the servers' 1.10: orders-2 (1.7.3). Upgrade them after the servers.",
  ]);
});

test('a fleet takes two lines, and a cluster without agents none', () => {
  const fleet = Array.from({ length: 5_000 }, (_, at) => ({ ...agents[1], name: `app-${String(at)}` }));
  expect(formatAgents({ agents: fleet }, ['1.8.7'])).toEqual([
    'agents: 5000 alive (5000 on 1.7.3)',
    expect.stringContaining('and 4980 more'),
  ]);
  expect(formatAgents({ agents: [] }, ['1.8.7'])).toEqual([]);
});
