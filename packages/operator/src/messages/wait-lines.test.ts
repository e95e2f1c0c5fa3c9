import type { ProblemKind, RunEvent, StepName, Verdict } from '@moult/rolling-upgrade/internal';
import { expect, test } from 'vitest';
import { WaitLines } from './wait-lines.js';

const gate: Verdict = { kind: 'not-yet', on: 'one-leader', says: 'there is no leader', evidence: {} };

function renderWait(
  problem: ProblemKind,
  seconds: readonly number[],
  step: StepName = 'prove',
): readonly string[] {
  const waits = new WaitLines({ leader: 'primary', follower: 'standby' });
  const causes = ['db-1', 'db-2'].map((node) => ({
    ...gate,
    on: 'member-health',
    says: `${node}: it fails`,
    evidence: { problem },
  }));
  const wait = { subject: 'db-1', step, for: [gate, ...causes] } as const;
  const events = seconds.map((at): RunEvent => ({ kind: 'waiting', at: at * 1_000, waits: [wait] }));
  return events.flatMap((event) => waits.render(event).map(({ text }) => text));
}

const longWait = 'waiting for 30 s: db-1, db-2: it fails; there is no primary';

test("a member's fault is shown at once, and leads the reasons of a long wait", () => {
  expect(renderWait('crashing', [0, 1, 29, 30, 31])).toEqual(['waiting: db-1, db-2: it fails', longWait]);
});

test('a problem that any start has is shown only if the wait is long', () => {
  expect(renderWait('catching-up', [0, 1, 29, 30, 31])).toEqual([longWait]);
});

test("a wait for a machine is not blamed on a member's fault", () => {
  expect(renderWait('stale-data', [0, 30], 'launch')).toEqual(['waiting for 30 s: there is no primary']);
});
