import { describe, expect, test } from 'vitest';
import type { Observation } from '../model/observation.js';
import type { KnownRoot } from '../model/roots.js';
import { Scenario, simRules } from '../simulator/index.js';
import type { Writable } from '../test-support/at-step.js';
import { parsePlan, planToJson } from './json.js';
import { planUpgrade, type Planned } from './plan-upgrade.js';
import { printPlan } from './print.js';
import { describeRefusal } from './refusal.js';

type EditableObservation = Writable<Observation>;

async function planned(
  change: (seen: EditableObservation) => void = () => undefined,
  { running = '1', roots = [] }: { running?: '1' | '2'; roots?: readonly KnownRoot[] } = {},
): Promise<Planned> {
  const scenario = new Scenario({ seed: 1, nodes: 3, strategy: 'replace-root-volume', running });
  scenario.world.time.pass(10_000);
  const observation = structuredClone(await scenario.observe()) as EditableObservation;
  change(observation);
  const release = scenario.release('2');
  return planUpgrade({ intent: 'upgrade', release, observation, rules: simRules(), roots });
}

/** The planner's refusal for the first node. */
async function refused(
  change: (seen: EditableObservation) => void,
  roots: readonly KnownRoot[] = [],
): Promise<string> {
  const answer = await planned(change, { roots });
  return answer.kind === 'refused' ? (answer.refusals.map(describeRefusal)[0] ?? '') : answer.kind;
}

function onRoot(seen: EditableObservation): void {
  for (const { instance, answer } of seen.guests)
    if (instance === 'i-001' && answer.kind === 'answered') answer.dataOn = 'vol-root-of-i-001';
}

describe('replacing root volumes is refused', () => {
  test('if the data is on the root volume', async () => {
    expect(await refused(onRoot)).toBe(
      'The root volume of kv-1 cannot be replaced: its data is on vol-root-of-i-001, not on vol-1.',
    );
  });

  test('except for a node whose data was in place before, where a new root volume may fix the missing mount', async () => {
    const roots = [{ node: 'kv-1', volume: 'vol-root-of-i-001', image: 'ami-1' }];
    expect(await refused(onRoot, roots)).toBe('planned');
  });

  test('if no member reports its id', async () => {
    const silent = (seen: EditableObservation): void => {
      for (const { answer } of seen.service.members) if (answer.kind === 'answered') delete answer.member;
    };
    expect(await refused(silent)).toContain('another member in its place would go unnoticed');
  });

  test.each<[string, (seen: EditableObservation) => void, string]>([
    ['without a port for them', (seen) => delete seen.cloud.roots, 'the root volume of i-001 was not seen'],
    [
      'if an instance is stopped',
      (seen) => seen.cloud.instances.forEach((one) => (one.state = 'stopped')),
      'i-001 is stopped, and must run',
    ],
    [
      'where a node has no instance',
      (seen) => seen.cloud.volumes.forEach((one) => (one.attachment = { kind: 'free' })),
      'no instance has its data volume vol-1, and this strategy cannot launch one',
    ],
  ])('%s', async (_, change, because) => {
    expect(await refused(change)).toContain(because);
  });
});

describe('a node’s image', () => {
  test('comes from the record of its root volume, if there is one', async () => {
    const known = (image: string): readonly KnownRoot[] =>
      [1, 2, 3].map((at) => ({ node: `kv-${String(at)}`, volume: `vol-root-of-i-00${String(at)}`, image }));
    const fresh = await planned(undefined, { running: '2', roots: known('ami-2') });
    expect(fresh.kind).toBe('nothing-to-do');
    const stale = await planned(undefined, { running: '2', roots: known('ami-1') });
    expect(stale).toMatchObject({ kind: 'planned', plan: { moves: [{ was: { image: 'ami-1' } }, {}, {}] } });
  });

  test('does not make an empty member count as the original one', async () => {
    const roots = [{ node: 'kv-1', volume: 'vol-root-of-i-001', image: 'ami-1', member: 'the-first' }];
    const wasOf = async (change?: (seen: EditableObservation) => void): Promise<string | undefined> => {
      const answer = await planned(change, { roots });
      return answer.kind === 'planned' ? answer.plan.moves[0]?.was?.member : answer.kind;
    };
    expect(await wasOf(onRoot)).toBe('the-first');
    expect(await wasOf()).toBe('member-of-vol-1');
  });

  test('is unknown for a root volume that was replaced outside Moult', async () => {
    const roots = [{ node: 'kv-1', volume: 'vol-another', image: 'ami-2' }];
    expect(await planned(undefined, { running: '2', roots })).toMatchObject({
      kind: 'planned',
      plan: { moves: [{ node: 'kv-1', was: { image: null } }] },
    });
  });
});

test('a root volume plan round-trips through JSON, and prints what the nodes get', async () => {
  const answer = await planned(undefined, { roots: [{ node: 'kv-1', volume: 'vol-x', image: 'ami-0' }] });
  if (answer.kind !== 'planned') throw new Error(answer.kind);
  expect(parsePlan(planToJson(answer.plan))).toEqual(answer.plan);
  expect(printPlan(answer.plan)).toContain('3 of 3 nodes get a new root volume (replace-root-volume,');
  expect(printPlan(answer.plan)).not.toContain('template');
});
