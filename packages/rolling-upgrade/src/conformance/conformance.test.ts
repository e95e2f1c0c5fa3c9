import { describe, expect, test } from 'vitest';
import type { ServiceDriver } from '../perform/service-driver.js';
import type { MemberAnswer } from '../model/observation.js';
import { ringRules, Scenario, simRules, type World } from '../simulator/index.js';
import { driverConformance, type Subject } from './index.js';

type Break = (driver: ServiceDriver, world: World) => ServiceDriver;

function simulated(break_: Break = (driver) => driver, rules = simRules()): Subject {
  const scenario = new Scenario({ seed: 8, nodes: 3, rules });
  const { world } = scenario;
  const { time, service } = world;
  return {
    driver: break_(scenario.hands().ports.driver, world),
    nodes: world.nodes.map((node) => node.name),
    stop: (node) => soon(() => world.lose(node)),
    start: (node) => soon(() => world.mend(node)),
    freeze: (node) => soon(() => world.lose(node)),
    thaw: (node) => soon(() => world.mend(node)),
    misroute: (node, to) =>
      soon(() => (to === null ? service.wrongWays.delete(node) : service.wrongWays.set(node, to))),
    holdBack: (node, entries) => soon(() => holdBack(world, node, entries)),
    wait: (ms) => soon(() => time.pass(ms)),
    now: () => time.now,
    settleMs: 5_000,
  };
}

/** Makes a member lag: the others apply this many entries before the next observation. */
function holdBack({ service, time }: World, node: string, entries: number): void {
  if (entries === 0) service.heldBack.delete(node);
  else service.heldBack.add(node);
  service.index += entries;
  time.pass(5_000);
}

function soon(act: () => unknown): Promise<void> {
  act();
  return Promise.resolve();
}

/** The names of the conformance checks that a driver fails. */
async function failing(subject: () => Subject): Promise<readonly string[]> {
  const names: string[] = [];
  for (const row of driverConformance) if ((await row.check(subject())).length > 0) names.push(row.name);
  return names;
}

/** Wraps a driver so that it alters each member's answer, given the answers of all members. Null means unreachable. */
function changing(
  driver: ServiceDriver,
  change: (all: ReadonlyMap<string, MemberAnswer | null>, node: string) => MemberAnswer | null,
): ServiceDriver {
  return {
    ...driver,
    look: async (nodes) => {
      const seen = await driver.look(nodes);
      const all = new Map(
        seen.members.map(({ node, answer }) => [node, answer.kind === 'answered' ? answer : null] as const),
      );
      const members = seen.members.map((one) => ({ ...one, answer: change(all, one.node) ?? silence }));
      return { ...seen, members };
    },
  };
}
const silence = { kind: 'silent', because: 'no answer' } as const;

describe('the simulated service conforms:', () => {
  for (const row of driverConformance) {
    test(row.name, async () => expect(await row.check(simulated())).toEqual([]));
  }
});

describe('the suite detects a driver that', () => {
  test('fills in unreachable members from the answers of others', async () => {
    const lying = (driver: ServiceDriver): ServiceDriver => ({
      ...driver,
      look: async (nodes) => {
        const seen = await driver.look(nodes);
        const said = seen.members.find((one) => one.answer.kind === 'answered');
        return {
          ...seen,
          members: seen.members.map((one) => (said === undefined ? one : { ...one, answer: said.answer })),
        };
      },
    });
    expect(await failing(() => simulated(lying))).toHaveLength(6);
  });

  test('waits for a frozen member beyond the call timeout', async () => {
    const patient: Break = (driver, { time }) => ({
      ...driver,
      look: (nodes) => {
        const seen = driver.look(nodes);
        return seen.then((all) => {
          if (all.members.some(({ answer }) => answer.kind === 'silent')) time.pass(20_000);
          return all;
        });
      },
    });
    expect(await failing(() => simulated(patient))).toEqual([
      'a frozen member is reported as unreachable, and the others are still observed within the call timeout',
    ]);
  });

  test('accepts an answer from the wrong member', async () => {
    const trusting: Break = (driver, { service }) =>
      changing(driver, (all, node) => all.get(service.wrongWays.get(node) ?? node) ?? null);
    expect(await failing(() => simulated(trusting))).toEqual([
      'a member is reported as unreachable if a different member answers at its address',
    ]);
  });

  test('reports the highest index for every member', async () => {
    const flattering: Break = (driver) =>
      changing(driver, (all, node) => {
        const appliedIndex = Math.max(...[...all.values()].map((one) => one?.appliedIndex ?? 0));
        const own = all.get(node) ?? null;
        return own === null ? null : { ...own, appliedIndex };
      });
    expect(await failing(() => simulated(flattering))).toEqual([
      'a lagging member is reported with its own applied index, and as unhealthy until it has caught up',
    ]);
  });

  test.each<[string, (own: MemberAnswer) => MemberAnswer, number]>([
    ['reports every responding member as healthy', (own) => ({ ...own, healthy: true }), 2],
    ['reports a stale leader', (own) => ({ ...own, leader: own.leader ?? 'kv-3' }), 1],
  ])('%s', async (_, change, rows) => {
    const hopeful: Break = (driver) =>
      changing(driver, (all, node) => {
        const own = all.get(node) ?? null;
        return own === null ? null : change(own);
      });
    const found = await failing(() => simulated(hopeful));
    expect(found).toHaveLength(rows);
    expect(found).toContain(
      'without a quorum, no member is healthy or reports a leader, and saveSnapshot asks for a retry',
    );
  });

  test('fails permanently when only the quorum is missing', async () => {
    const bold: Break = (driver) => ({
      ...driver,
      saveSnapshot: async (...asked) => {
        const outcome = await driver.saveSnapshot(...asked);
        return outcome.kind === 'again' ? { kind: 'refused', because: outcome.because } : outcome;
      },
    });
    expect(await failing(() => simulated(bold))).toEqual([
      'without a quorum, no member is healthy or reports a leader, and saveSnapshot asks for a retry',
    ]);
  });

  test('does not enable the guard', async () => {
    const idle = (driver: ServiceDriver): ServiceDriver => ({
      ...driver,
      setGuard: () => Promise.resolve({ kind: 'done', result: {} }),
    });
    expect(await failing(() => simulated(idle))).toEqual([
      'setGuard and restoreGuard are idempotent, and the original settings are restored exactly',
      'after setGuard, a member that is down for a long time remains a voter',
    ]);
  });

  test('saves a snapshot without verifying it', async () => {
    const shortBakeTimes = (driver: ServiceDriver): ServiceDriver => ({
      ...driver,
      saveSnapshot: () => Promise.resolve({ kind: 'done', result: {} }),
    });
    expect(await failing(() => simulated(shortBakeTimes))).toEqual([
      'saveSnapshot saves and verifies a snapshot, and its sentinel key is readable on every member',
      'without a quorum, no member is healthy or reports a leader, and saveSnapshot asks for a retry',
    ]);
  });
});

describe('without a leader', () => {
  const failingWith = (fields: Partial<MemberAnswer>) => {
    const change = (all: ReadonlyMap<string, MemberAnswer | null>, node: string) => {
      const answer = all.get(node) ?? null;
      return answer && { ...answer, ...fields };
    };
    return failing(() => simulated((driver) => changing(driver, change), ringRules()));
  };

  test('the simulated ring conforms', async () => {
    expect(await failing(() => simulated(undefined, ringRules()))).toEqual([]);
  });

  test('a driver that invents a term is detected', async () => {
    expect(await failingWith({ term: 1 })).toEqual([expect.stringContaining('no member reports a term')]);
  });

  test('a driver that reports every peer as up is detected', async () => {
    const sees = ['kv-1', 'kv-2', 'kv-3'];
    expect(await failingWith({ sees })).toEqual([expect.stringContaining('report a stopped peer as down')]);
  });
});
