import type { Observation, Planned } from '@moult/rolling-upgrade/internal';
import {
  type Breakage,
  breakages,
  breakNode,
  prng,
  recreateVolumes,
  Scenario,
} from '@moult/rolling-upgrade/simulator';
import { expect, test } from 'vitest';
import { commandHints } from '../../messages/command-hints.js';
import { adviseRefusal } from './advise-refusal.js';
import { repairAdvice } from './repair-advice.js';

const hints = commandHints('infra-v1', 'status', 'bin');
const losses: readonly Breakage[] = ['volume-deleted', 'directory-emptied', 'volume-from-snapshot'];
const last = { pointer: { record: null }, progress: { phase: { kind: 'running' } } };
const withLoader = (kind: 'offline' | 'online') => ({
  service: { rebuild: { needs: 'quorum' }, backup: { loader: { kind } } },
});

function advice({ world }: Scenario, seen: Observation, release: object = withLoader('offline')) {
  const nodes = world.nodes.map(({ name, zone, volume, address }) => ({
    name,
    zone,
    volumeId: volume,
    serviceAddress: address,
  }));
  return repairAdvice({ hints, release } as never, { nodes, region: 'r' } as never, seen);
}

/** The `next:` of a refused plan. */
async function nextOfRefusal(scenario: Scenario, planned: Planned, intent: string) {
  if (planned.kind !== 'refused') return null;
  const seen = await scenario.observe();
  const refused = { refusals: planned.refusals, seen, repair: advice(scenario, seen) };
  const from = { release: { name: 'infra-v1' }, hints, current: 'infra-v1' };
  return adviseRefusal(from as never, { intent, last } as never, refused).next;
}

/** Runs a printed command, and expects it to succeed. */
async function type(scenario: Scenario, line: string): Promise<void> {
  const words = line.split(' ');
  expect(words[2], line).toBe('replace');
  const nodes = words.slice(3);
  recreateVolumes(scenario, nodes);
  const planned = await scenario.plan('heal', scenario.release('1'), { nodes, rebuild: false });
  if (planned.kind !== 'planned') throw new Error(`${line}: ${JSON.stringify(planned)}`);
  expect(await scenario.runToEnd(planned.plan), line).toMatchObject({ kind: 'finished', outcome: 'done' });
}

/** Acts as the operator who is asked to decide whether instances hang, and finds that they do. */
function stopHungInstances({ world }: Scenario, statement: string): void {
  const instances = /^Decide whether (.+) in r hang/.exec(statement)?.[1];
  expect(instances, statement).toBeDefined();
  for (const instance of instances?.split(', ') ?? []) world.cloud.stop({ kind: 'stop-instance', instance });
}

async function follow(faults: readonly Breakage[], seed: number): Promise<void> {
  const scenario = new Scenario({ seed, nodes: faults.length });
  for (const [at, how] of faults.entries()) breakNode(scenario, `kv-${String(at + 1)}`, how);
  const isRestoredWhole = faults.every((how) => how === 'volume-from-snapshot');
  const hasQuorumOfData =
    isRestoredWhole || faults.filter((how) => losses.includes(how)).length < faults.length / 2;
  for (let enteredSoFar = 0; enteredSoFar <= faults.length + 1; enteredSoFar += 1) {
    const upgrade = await scenario.plan('upgrade', scenario.release('2'));
    const { out, next, problems } = advice(scenario, await scenario.observe());
    if (out.length === 0) {
      expect(upgrade.kind).toBe('planned');
      return;
    }
    // A refused upgrade must suggest the same next command as `status`.
    expect(await nextOfRefusal(scenario, upgrade, 'upgrade')).toBeOneOf([null, next]);
    const repair = await scenario.plan('heal', scenario.release('1'));
    expect(await nextOfRefusal(scenario, repair, 'heal')).toBeOneOf([null, next]);
    if (!hasQuorumOfData) {
      expect([next, problems.at(-1)]).toEqual([
        hints.other('backup', 'list'),
        `  ${hints.other('restore').text}`,
      ]);
      return;
    }
    if (next === undefined) stopHungInstances(scenario, problems.at(-1) ?? '');
    else await type(scenario, next.text);
  }
  throw new Error('the printed commands go round in circles');
}

/** Every combination of failures on three nodes, ignoring the order of the nodes. */
const ofThree = breakages.flatMap((one, first) =>
  breakages
    .slice(first)
    .flatMap((two, second) => breakages.slice(first + second).map((three) => [one, two, three])),
);
const random = prng(50);
const pick = (): Breakage =>
  random() < 0.4 ? 'none' : (breakages[Math.floor(random() * breakages.length)] ?? 'none');
const ofFive = Array.from({ length: 40 }, () => Array.from({ length: 5 }, pick));

test.each([...ofThree, ...ofFive].map((faults, seed) => ({ faults, seed, name: faults.join(', ') })))(
  'the printed commands lead to a healthy cluster, or to restore if the data of a quorum is lost: $name',
  ({ faults, seed }) => follow(faults, seed),
);

test.each([
  ['all', hints.other('restore', '--from-survivor')],
  ['quorum', hints.other('replace', 'kv-1')],
])('if two of five have lost their data and a rebuild needs %s, the advice is %j', async (needs, command) => {
  const scenario = new Scenario({ seed: 1, nodes: 5 });
  for (const node of ['kv-1', 'kv-2']) breakNode(scenario, node, 'directory-emptied');
  scenario.world.time.pass(2 * scenario.world.profile.staleMs);
  const service = { rebuild: { needs }, backup: { method: 'volume', readPosition: () => [] } };
  expect(advice(scenario, await scenario.observe(), { service }).next).toEqual(command);
});

test.each([
  ['in place', withLoader('offline'), 'directory-emptied', ['restore']],
  ['in place if a volume is gone', withLoader('offline'), 'volume-deleted', ['restore']],
  ['in place if running members load it', withLoader('online'), 'directory-emptied', ['restore']],
  ['by hand if the service has no backups', { service: {} }, 'directory-emptied', []],
] as const)('the lost data of a quorum is restored %s', async (_, release, how, commands) => {
  const scenario = new Scenario({ seed: 1, nodes: 3 });
  for (const node of ['kv-1', 'kv-2']) breakNode(scenario, node, how);
  scenario.world.time.pass(2 * scenario.world.profile.staleMs);
  const { problems, next } = advice(scenario, await scenario.observe(), release);
  expect(problems.filter((line) => line.startsWith('  '))).toEqual(
    commands.map((one) => `  ${hints.other(one).text}`),
  );
  expect(next).toEqual(commands.length === 0 ? undefined : hints.other('backup', 'list'));
});

test.each([[['directory-emptied']], [['directory-emptied', 'directory-emptied']]] as const)(
  'after %j, a service without rebuilds and backups is advised neither',
  async (faults) => {
    const scenario = new Scenario({ seed: 1, nodes: 3 });
    for (const [at, how] of faults.entries()) breakNode(scenario, `kv-${String(at + 1)}`, how);
    scenario.world.time.pass(2 * scenario.world.profile.staleMs);
    const service = { name: 'kv', whyMissing: { rebuild: 'kv.moult.yaml does not say how' } };
    const advised = advice(scenario, await scenario.observe(), { service });
    expect(advised.next).toBeUndefined();
    expect(advised.problems.at(-1)).toContain("the service's own");
    expect(advised.problems.join()).not.toMatch(/--rebuild|restore/);
  },
);

test('a restore is offered beside the repair only if no instance is left to report damage', async () => {
  const scenario = new Scenario({ seed: 1, nodes: 3 });
  const offers: boolean[] = [];
  for (const node of ['kv-1', 'kv-2', 'kv-3']) {
    breakNode(scenario, node, 'terminated');
    scenario.world.time.pass(2 * scenario.world.profile.staleMs);
    const { problems } = advice(scenario, await scenario.observe());
    offers.push(problems.some((line) => line.endsWith(hints.other('restore').text)));
  }
  expect(offers).toEqual([false, false, true]);
});
