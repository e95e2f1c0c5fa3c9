import type { MemberAnswer } from '../model/observation.js';
import type { ServiceCall } from '../model/service-call.js';
import { done, type Outcome } from '../perform/outcome.js';
import type { ServiceRules } from '../plan/service-rules.js';
import { ringRules, Scenario, type Setup } from '../simulator/index.js';
import type { Ended } from '../simulator/scenario.js';

const timeoutMs = 60_000;
const calls: readonly ServiceCall[] = [
  { name: 'balancer', point: 'before-run', timeoutMs, hasSave: true, hasUndo: true },
  { name: 'allocation', point: 'before-stop', timeoutMs, hasSave: true, hasUndo: true, isShared: true },
  { name: 'drain', point: 'before-stop', timeoutMs: 3_600_000, hasUndo: true },
  { name: 'warm', point: 'after-start', timeoutMs },
  { name: 'balance', point: 'after-catch-up', timeoutMs },
  { name: 'format', point: 'after-run', timeoutMs, hasUndo: true },
];

/** The settings before any call. */
export const original: Readonly<Record<string, string>> = {
  balancer: 'nightly',
  allocation: 'new_primaries',
};

/** A simulated cluster whose calls change `settings`. */
export interface DescribedCluster {
  readonly scenario: Scenario;
  readonly world: Scenario['world'];
  readonly settings: Map<string, string>;
  /** Every request, as `send drain kv-1`. */
  readonly log: string[];
  /** Overrides the outcome of a request. */
  answer: (request: string) => Outcome | undefined;
  /** Adds to a member's status. */
  report: (node: string) => Partial<MemberAnswer> | 'silent';
  readonly state: () => Record<string, string>;
  readonly upgrade: () => Promise<Ended>;
  readonly abort: () => Promise<Ended>;
}

/** Creates a cluster of a service with calls at every point and a check before each stop. By default, its root volumes are replaced. */
export function createCluster(
  nodes = 2,
  base: ServiceRules = ringRules(),
  setup: Partial<Setup> = {},
): DescribedCluster {
  const rules = {
    ...base,
    wayBack: () => ({ kind: 'allowed' as const }),
    traits: { ...base.traits, calls, checksStop: true as const, descriptionDigest: 'digest' },
  };
  const scenario = new Scenario({
    seed: 5,
    nodes,
    rules,
    settings: { pollMs: 4_000 },
    strategy: 'replace-root-volume',
    ...setup,
  });
  const { world } = scenario;
  const cluster: DescribedCluster = {
    scenario,
    world,
    settings: new Map(Object.entries(original)),
    log: [],
    answer: () => undefined,
    report: () => ({}),
    state: () => Object.fromEntries(cluster.settings),
    upgrade: async () => scenario.runOnce(await scenario.mustPlan('upgrade', '2')),
    abort: async () => {
      await scenario.ask('abort', 'test');
      return scenario.runOnce(null);
    },
  };
  world.onCall = ({ act, name, node = '', saved }) => {
    const request = `${act} ${name} ${node}`.trim();
    const key = name === 'drain' ? `drain ${node}` : name;
    cluster.log.push(request);
    const outcome = cluster.answer(request) ?? refuseUnreachable(world, name, node);
    if (outcome !== undefined) return outcome;
    if (act === 'save') return done({ saved: cluster.settings.get(key) ?? '' });
    if (['warm', 'balance', 'format'].includes(name)) return done();
    if (act === 'undo' && saved === undefined) cluster.settings.delete(key);
    else cluster.settings.set(key, act === 'send' ? 'changed' : (saved ?? ''));
    return done();
  };
  const source = world.ring ?? world.service;
  const observe = source.look.bind(source);
  source.look = (names) => {
    const seen = observe(names);
    const members = seen.members.map((one) => {
      const more = cluster.report(one.node);
      if (more === 'silent') return { ...one, answer: { kind: 'silent' as const, because: 'timeout' } };
      // On a silent member, `stopBlockers` would be the verdict of a peer, which only a crashing member gets.
      const checked = one.answer.kind === 'silent' ? {} : { stopBlockers: [] };
      return { ...one, answer: { ...one.answer, ...checked, ...more } as MemberAnswer };
    });
    return { ...seen, members, groups: [{ name: 'all', members: names, needs: nodes - 1 }] };
  };
  return cluster;
}

/** A call needs its own member, or any member if it is shared or has no node. */
function refuseUnreachable(
  { service, nodes }: Scenario['world'],
  call: string,
  node: string,
): Outcome | undefined {
  const isShared = call === 'allocation' || node === '';
  return nodes.some(({ name }) => (isShared || node === name) && service.isUp(name))
    ? undefined
    : { kind: 'refused', because: 'connection refused' };
}
