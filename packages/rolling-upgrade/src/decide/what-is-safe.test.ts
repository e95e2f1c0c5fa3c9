import { expect, test } from 'vitest';
import type { Observation } from '../model/observation.js';
import { type StrategyName, strategyNames } from '../model/release.js';
import type { StepName } from '../model/step-name.js';
import { atStep, silence, type Writable } from '../test-support/at-step.js';
import { nodeSite } from './site.js';
import { listNodeSteps } from './strategies.js';
import { unfenced } from './gates/fenced.js';
import { whatIsSafe } from './what-is-safe.js';

/** The safety notes of a halt at each step of the first node, one line per step. */
async function saidAt(strategy: StrategyName): Promise<string> {
  const lines: string[] = [];
  for (const { name } of listNodeSteps({ strategy }))
    lines.push(`${name}: ${(await said(strategy, name)).join(' ')}`);
  return `${lines.join('\n')}\n`;
}

/** The safety notes of a halt at `step`, checked against the observed state of the node's instances. */
async function said(strategy: StrategyName, step: StepName): Promise<readonly string[]> {
  const at = await atStep(step, { strategy });
  const situation = { plan: at.plan, progress: at.progress, observation: at.observation };
  const sentences = whatIsSafe(situation, 'kv-1');
  const [move] = at.plan.moves;
  if (move === undefined) throw new Error('the plan moves somebody');
  const old = at.observation.cloud.instances.find(({ id }) => id === move.from);
  const isLoose = unfenced(nodeSite(situation, move)).some(({ id }) => id === move.from);
  const text = sentences.join(' ');
  expect({ step, says: text.includes('was not taken down') && !isLoose }).toEqual({ step, says: false });
  if (text.includes('unable to write'))
    expect({ step, old: old?.state, isLoose }).toMatchObject({ isLoose: false });
  return sentences;
}

test.each(strategyNames)(
  'a halt at any step of a %s describes the node correctly',
  { timeout: 60_000 },
  async (strategy) => {
    await expect(await saidAt(strategy)).toMatchFileSnapshot(`__golden__/safe-at-a-halt-${strategy}.txt`);
  },
);

test('a replaced node whose old instance cannot be terminated is not reported as untouched', async () => {
  const at = await atStep('retire-old');
  const [sentence] = whatIsSafe(at, 'kv-1');
  expect(sentence).toBe('kv-1 was replaced and is a healthy voter again.');
  const seen = structuredClone(at.observation) as Writable<Observation>;
  silence(seen, 'kv-1');
  expect(whatIsSafe({ ...at, observation: seen }, 'kv-1')[0]).toContain('is not one now');
});

test('a halt at the end of a run reports a node that is still down', async () => {
  const at = await atStep('prove');
  expect(whatIsSafe(at, 'cluster.closing')).toEqual(['kv-1 is in progress and is a healthy voter.']);
  const seen = structuredClone(at.observation) as Writable<Observation>;
  silence(seen, 'kv-1');
  expect(whatIsSafe({ ...at, observation: seen }, 'cluster.closing')).toEqual([
    'kv-1 is out, and is kept as it is.',
  ]);
});

test("the limit on a node's absence is mentioned only while a node is down", async () => {
  const longAbsence = 'A member that is out for 72 hours loses its vote.';
  const at = await atStep('attach-volume');
  const plan = { ...at.plan, service: { ...at.plan.service, longAbsence } };
  const before = await atStep('take-down');
  expect(whatIsSafe({ ...at, plan }, 'kv-1').at(-1)).toBe(longAbsence);
  expect(whatIsSafe({ ...at, plan }, 'cluster.closing').at(-1)).toBe(longAbsence);
  expect(whatIsSafe({ ...before, plan }, 'kv-1')).not.toContain(longAbsence);
  expect(whatIsSafe(at, 'kv-1')).not.toContain(longAbsence);
});
