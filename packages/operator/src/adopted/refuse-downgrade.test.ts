import { consulRules } from '@moult/consul-probe';
import { type ObservedMember, nothingYet, replay } from '@moult/rolling-upgrade/internal';
import { Scenario } from '@moult/rolling-upgrade/simulator';
import { expect, test } from 'vitest';
import { refuseDowngrade, findWrittenVersions } from './refuse-downgrade.js';

const rules = consulRules({ version: '1.7.3', electionTimeoutMs: 5_000 });

function check(answer: object, versions: Readonly<Record<string, string>> = {}): () => void {
  const members = [{ node: 'a', at: 0, answer }] as ObservedMember[];
  const written = new Map(Object.entries(versions));
  return () => refuseDowngrade(rules, { members }, { to: '1.7.3', written }, ['not aborted']);
}

test('a rollback is refused if a member runs or has served a version whose data the old one cannot read', () => {
  expect(check({ kind: 'answered', version: '1.8.7' })).toThrow('not aborted');
  expect(check({ kind: 'silent' }, { a: '1.8.7' })).toThrow('not aborted');
});

test('a member that never ran the new version does not prevent a rollback', () => {
  expect(check({ kind: 'silent' })).not.toThrow();
});

test.each([
  ['its machine reports writes', 'test-replacement', 'none', [['kv-1', '2']]],
  ['the journal saw it serve', 'prove', 'lost', [['kv-1', '2']]],
  ['it is unreachable after its data was mounted', 'start-service', 'lost', [['kv-1', '2']]],
  ['not if it never booted', 'test-replacement', 'lost', []],
  ['not if it never started', 'test-replacement', 'crashing', []],
] as const)('a member counts with the new version: %s', async (_, step, fault, expected) => {
  const scenario = new Scenario({ seed: 2, nodes: 3, strategy: 'replace-root-volume' });
  const { world } = scenario;
  if (fault === 'crashing') world.cloud.crashingImages.add('ami-2');
  const hands = scenario.hands();
  await scenario.runOnce(await scenario.mustPlan('upgrade', '2'), hands, (event) => {
    const fact = event.kind === 'recorded' ? event.entry.fact : null;
    if (fact?.kind === 'step-started' && fact.step === step) hands.wish = 'now';
  });
  world.time.pass(60_000);
  if (fault === 'lost') world.lose('kv-1');
  const progress = replay(nothingYet, await world.journal.read(0));
  expect([...(await findWrittenVersions(scenario.hands().ports, progress))]).toEqual(expected);
});
