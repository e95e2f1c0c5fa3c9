import { type Halt, nothingYet } from '@moult/rolling-upgrade/internal';
import { Scenario } from '@moult/rolling-upgrade/simulator';
import { expect, test } from 'vitest';
import type { CommandHints } from '../messages/command-hints.js';
import { adviseStoppedRun } from './stopped-run-advice.js';

const hints = { other: (command: string) => ({ command }) } as CommandHints;

test.each([
  ['crashing', 'resume'],
  ['unfit-answer', undefined],
  ['silenced', undefined],
])('healthy members after a halt at the problem %s change the advice to %s', async (problem, command) => {
  const plan = await new Scenario({ seed: 1, nodes: 3 }).mustPlan('upgrade', '2');
  const halt: Halt = {
    subject: 'kv-1',
    step: 'before-stop',
    because: '',
    evidence: [{ kind: 'no', on: 'member-health', says: 'kv-1: it fails', evidence: { problem } }],
    safe: [],
    next: [{ command: 'abort', when: '' }],
  };
  const progress = { ...nothingYet, plan, phase: { kind: 'halted', halt } } as const;
  expect(adviseStoppedRun(hints, progress, { out: [], problems: [] })?.next?.command).toBe(command);
});
