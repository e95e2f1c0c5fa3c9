import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parseEntry } from '../journal/journal.js';
import type { StrategyName } from '../model/release.js';
import type { StepName } from '../model/step-name.js';
import { parsePlan } from '../plan/json.js';
import type { Plan } from '../plan/plan.js';
import { aftermath, Scenario } from '../simulator/index.js';
import { MemoryJournal } from '../testing/memory-journal.js';

const folder = join(import.meta.dirname, '../../testdata/b7c8857');

/** Journals written by the engine of commit b7c8857, each stopped right after the named step first passed. */
const stored: readonly (readonly [name: string, strategy: StrategyName, step: StepName])[] = [
  ['upgrade-swap', 'swap', 'attach-volume'],
  ['upgrade-replace', 'replace', 'launch'],
  ['create', 'swap', 'start-service'],
];

test.each(stored)('a run stored by a published engine resumes: %s', async (name, strategy, step) => {
  const forms = name === 'create';
  const scenario = new Scenario({ seed: 2, nodes: 3, strategy, running: forms ? 'nothing' : '1' });
  const hands = scenario.hands();
  // Run the simulation up to the step at which the stored journal ends, so that the cluster's state matches it.
  await scenario.runOnce(
    await scenario.mustPlan(forms ? 'create' : 'upgrade', forms ? '1' : '2'),
    hands,
    (event) => {
      if (event.kind !== 'recorded' || event.entry.fact.kind !== 'step-passed') return;
      if (event.entry.fact.step === step) hands.wish = 'now';
    },
  );
  const journal = new MemoryJournal();
  for (const line of readFileSync(join(folder, `${name}.jsonl`), 'utf8')
    .trim()
    .split('\n')) {
    await journal.append(parseEntry(line));
  }
  scenario.world.journal = journal;
  expect(await scenario.runOnce(null)).toEqual({ kind: 'finished', outcome: 'done', left: [] });
  const [first] = await journal.read(0);
  if (first?.fact.kind !== 'plan-accepted') throw new Error('a journal begins with its plan');
  expect(aftermath(scenario.world, first.fact.plan)).toEqual([]);
});

test('plans stored by a published engine are parsed unchanged', () => {
  for (const [name] of stored) {
    const [line = ''] = readFileSync(join(folder, `${name}.jsonl`), 'utf8').split('\n');
    const { plan } = (JSON.parse(line) as { readonly fact: { readonly plan: Plan } }).fact;
    expect(parsePlan(JSON.stringify(plan)), name).toEqual(plan);
  }
});
