import { prng } from '@moult/rolling-upgrade/simulator';
import { netFaults } from './faults.js';
import { adoptedPoints, netOperations, type Point } from './operations.js';

/** The state of the operation when the fault strikes. An operation that cannot be paused is interrupted instead. */
const states = ['running', 'paused', 'halted', 'killed'] as const;

/** One combination of the net. */
export interface NetCase extends Point {
  readonly title: string;
  readonly service: 'adopted' | 'leader' | 'leaderless';
  readonly operation: string;
  readonly state: (typeof states)[number];
  readonly fault: string;
  readonly node: string;
}

/** Lists every combination. Each fault strikes every node, which covers the leader, a finished node, the current one and a waiting one. */
export function listNetCases(): readonly NetCase[] {
  return [...listCreatedCases(), ...listAdoptedCases()];
}

function listStrikes(nodes: readonly string[]): readonly Pick<NetCase, 'fault' | 'node'>[] {
  return Object.keys(netFaults).flatMap((fault) => nodes.map((node) => ({ fault, node })));
}

function listAdoptedCases(): readonly NetCase[] {
  const moments = states.flatMap((state) => adoptedPoints.map((point) => ({ state, ...point })));
  return ['upgrade', 'rollback'].flatMap((operation) =>
    moments.flatMap((moment) =>
      listStrikes(['kv-1', 'kv-2', 'kv-3']).map((strike) =>
        addTitle({ service: 'adopted', operation, ...moment, ...strike }),
      ),
    ),
  );
}

/** The simulator can neither resize a leaderless cluster nor back it up, which a finalization and a restore need. */
function listCreatedCases(): readonly NetCase[] {
  return Object.entries(netOperations).flatMap(([operation, { sizes, points, hasOwnSteps }]) => {
    const services =
      sizes === undefined && !['finalization', 'restore'].includes(operation)
        ? (['leader', 'leaderless'] as const)
        : (['leader'] as const);
    const nodes = sizes === undefined ? ['kv-1', 'kv-2', 'kv-3'] : ['kv-1', 'kv-3', 'kv-4', 'kv-5'];
    const strikes = listStrikes(nodes);
    const moments = states
      .filter((state) => state !== 'halted' || hasOwnSteps !== true)
      .flatMap((state) => points.map((point) => ({ state, ...point })));
    return services.flatMap((service) =>
      moments.flatMap((moment) =>
        strikes
          .filter(({ node }) => exists(node, operation, moment))
          .map((strike) => addTitle({ service, operation, ...moment, ...strike })),
      ),
    );
  });
}

/** A growth launches kv-5 after kv-4 has joined, and a shrinking removes kv-5 first. */
function exists(node: string, operation: string, { nth }: Point): boolean {
  return node !== 'kv-5' || nth === (operation === 'growth' ? 2 : 1);
}

function addTitle(one: Omit<NetCase, 'title'>): NetCase {
  const { service, operation, state, step, nth, node, fault } = one;
  return { ...one, title: `${service} ${operation} ${state} at ${step} ${String(nth)}, ${node} ${fault}` };
}

/** Draws `count` cases of each operation. */
export function sampleNetCases(seed: number, count: number): readonly NetCase[] {
  const random = prng(seed);
  const shuffled = listNetCases()
    .map((one) => ({ one, rank: random() }))
    .toSorted((a, b) => a.rank - b.rank)
    .map(({ one }) => one);
  return [...Map.groupBy(shuffled, ({ operation }) => operation).values()].flatMap((all) =>
    all.slice(0, count),
  );
}
