import { describe, expect, test } from 'vitest';
import type { Roots } from '../perform/ports.js';
import { Scenario } from '../simulator/index.js';
import { rootsConformance, type RootsSubject } from './index.js';

function simulated(change: (roots: Roots) => Partial<Roots> = () => ({})): RootsSubject {
  const scenario = new Scenario({ seed: 8, nodes: 3, strategy: 'replace-root-volume' });
  const { roots } = scenario.hands().ports;
  const machine = scenario.world.cloud.machines.get('i-001');
  if (roots === undefined || machine === undefined) throw new Error('the simulator has root volumes');
  return {
    roots: { ...roots, ...change(roots) },
    instance: machine.id,
    image: 'ami-2',
    write: (name) => {
      if (machine.root !== null) machine.root = { ...machine.root, files: [...machine.root.files, name] };
      return Promise.resolve();
    },
    has: (name) => Promise.resolve(machine.root?.files.includes(name) ?? false),
    wait: (ms) => {
      scenario.world.time.pass(ms);
      return Promise.resolve();
    },
    now: () => scenario.world.time.now,
    settleMs: 10_000,
  };
}

describe('simulated root volumes conform:', () => {
  for (const row of rootsConformance) {
    test(row.name, async () => expect(await row.check(simulated())).toEqual([]));
  }
});

test.each<[string, (roots: Roots) => Partial<Roots>, number]>([
  [
    'forgets its tokens',
    (roots) => {
      let count = 0;
      return {
        replace: (effect, call) =>
          roots.replace(effect, { ...call, token: `${call.token} ${String((count += 1))}` }),
      };
    },
    1,
  ],
  [
    'rolls back by using the image',
    (roots) => ({
      replace: (effect, call) => roots.replace({ ...effect, by: { kind: 'image', image: 'ami-1' } }, call),
    }),
    1,
  ],
  ['removes nothing', () => ({ remove: () => Promise.resolve({ kind: 'done', result: {} }) }), 1],
])('the suite detects a port that %s', async (_, change, rows) => {
  const failing = [];
  for (const row of rootsConformance)
    if ((await row.check(simulated(change))).length > 0) failing.push(row.name);
  expect(failing).toHaveLength(rows);
});
