import type { Entry } from '@moult/rolling-upgrade/internal';
import { Scenario } from '@moult/rolling-upgrade/simulator';
import { beforeAll, expect, test } from 'vitest';
import { judgeEvidence, buildRehearsalReport } from '../report/rehearsal-report.js';
import { simulateEvidence } from '../test-support/material.js';
import {
  checkCanaryAlone,
  checkHaltedAtCanary,
  checkSettingsRestored,
  unhealthyDeadlineMs,
} from './bad-image.js';
import { reportCheck, takenOverCheck } from './crash-runner.js';
import { untouchedCheck } from './lose-a-member.js';

let entries: readonly Entry[];

beforeAll(async () => {
  const scenario = new Scenario({ seed: 3, nodes: 3 });
  await scenario.runToEnd(await scenario.mustPlan('upgrade', '2'));
  entries = await scenario.world.journal.read(0);
});

test('taking a node down while another is unreachable fails', () => {
  const down = entries.find(({ fact }) => fact.kind === 'effect-intended' && fact.step === 'take-down');
  const at = down?.at ?? 0;
  expect(untouchedCheck(entries, { node: 'kv-9', from: at - 1, to: at + 1 }).held).toBe('no');
  expect(untouchedCheck(entries, { node: 'kv-9', from: at + 1, to: at + 2 }).held).toBe('yes');
});

test('a run fails if it touched more than the canary, or nothing', () => {
  expect(checkCanaryAlone(entries, 'alone').held).toBe('no');
  expect(checkCanaryAlone([], 'alone').held).toBe('no');
  const first = entries.findIndex(({ fact }) => fact.kind === 'step-passed' && fact.step === 'prove');
  expect(checkCanaryAlone(entries.slice(0, first), 'alone').held).toBe('yes');
});

test('the deadline for a bad image is one that a good image of a slow service would meet', async () => {
  const plan = await new Scenario({ seed: 3, nodes: 3 }).mustPlan('upgrade', '2');
  const run = { run: 'r', intent: 'create', plan, entries } as const;
  expect(unhealthyDeadlineMs(run)).toBe(40_000);
  const slow = entries.map((entry) =>
    entry.fact.kind === 'step-passed' && entry.fact.step === 'prove'
      ? { ...entry, at: entry.at + 90_000 }
      : entry,
  );
  expect(unhealthyDeadlineMs({ ...run, entries: slow })).toBeGreaterThan(90_000 + plan.settings.canaryBakeMs);
});

test('a bad image must halt the run at the canary, after it got the new image', async () => {
  const scenario = new Scenario({ seed: 7, nodes: 3 });
  const plan = await scenario.mustPlan('upgrade', '2');
  scenario.world.service.sickImages.add('ami-2');
  await scenario.runOnce(plan);
  const run = { run: 'r', intent: 'upgrade', plan, entries: await scenario.world.journal.read(0) } as const;
  expect(checkHaltedAtCanary(run).held).toBe('yes');
  const others = plan.moves.map((move) => ({ ...move, canary: !move.canary }));
  expect(checkHaltedAtCanary({ ...run, plan: { ...plan, moves: others } }).held).toBe('no');
  const elsewhere = run.entries.map((entry) =>
    entry.fact.kind === 'halted'
      ? { ...entry, fact: { ...entry.fact, halt: { ...entry.fact.halt, step: 'detach-volume' as const } } }
      : entry,
  );
  expect(checkHaltedAtCanary({ ...run, entries: elsewhere }).held).toBe('no');
  expect(checkHaltedAtCanary(null).held).toBe('no');
});

test('a run with a single runner does not prove a takeover', () => {
  expect(takenOverCheck(entries).held).toBe('no');
});

test('settings that a halted run changed must be restored', () => {
  expect(checkSettingsRestored(entries, entries)).toMatchObject([{ held: 'yes' }]);
  expect(checkSettingsRestored(entries, [])).toMatchObject([
    { held: 'no', evidence: 'nothing was restored' },
  ]);
  expect(checkSettingsRestored([], entries)).toEqual([]);
});

test('a missing or failed report fails', async () => {
  const report = buildRehearsalReport(judgeEvidence(await simulateEvidence()), { kind: 'nothing' });
  expect(reportCheck({ kind: 'report', report })).toMatchObject({ held: 'yes', evidence: 'passed' });
  const verdict = { kind: 'failed', causes: [{ kind: 'failed', says: 'It halted.' }] } as const;
  expect(reportCheck({ kind: 'report', report: { ...report, verdict } })).toMatchObject({
    held: 'no',
    evidence: 'failed It halted.',
  });
  expect(reportCheck({ kind: 'unreadable', because: 'it is empty' })).toMatchObject({
    held: 'no',
    evidence: 'it is empty',
  });
});
