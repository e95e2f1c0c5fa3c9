import type { Plan } from '@moult/rolling-upgrade/internal';
import { expect, test } from 'vitest';
import { strandedNodes } from './refuse-stranded.js';

const takenDown = { 'take-down': { kind: 'passed', at: 0, effect: null, result: {} } } as const;
const subject = { steps: takenDown, attempts: {}, forgiven: {}, first: {} };
const root = { course: 'forth', old: 'vol-1', now: null, replaced: [] } as const;

// Safety rule: aborting before the old root volume has a snapshot would leave the member stopped, with nothing to roll back to.
test('a node that is stopped before its old root volume has a snapshot counts as stranded', () => {
  const subjects = {
    a: { ...subject, stage: 'proven' },
    b: { ...subject, stage: 'out', root: { ...root, snapshot: 'snap-1' } },
    c: { ...subject, stage: 'out', root: { ...root, snapshot: null } },
    d: { ...subject, stage: 'out' },
    e: { ...subject, stage: 'before' },
    // This node was unhealthy before the run, so it does not block an abort.
    f: { ...subject, stage: 'out' },
  } as const;
  const plan = { moves: [{ node: 'f', place: 'unhealthy' }] } as unknown as Plan;
  expect(strandedNodes({ subjects, plan })).toEqual(['c', 'd']);
});
