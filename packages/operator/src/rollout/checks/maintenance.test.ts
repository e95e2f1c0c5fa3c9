import type { Check } from '@moult/rolling-upgrade';
import { expect, test } from 'vitest';
import type { MaintenanceOptions, WindowOptions } from '../../account/settings/define-cluster.js';
import { CheckedRun } from '../../testing/checked-run.js';
import { maintenanceCheck, windowResult } from './maintenance.js';

const minute = 60_000;
const berlin = (...windows: WindowOptions[]): MaintenanceOptions => ({ timeZone: 'Europe/Berlin', windows });
const night = berlin({ start: '01:00', end: '03:30' });
const saturday = berlin({ days: ['sat'], start: '22:00', end: '02:00' });

// In 2027, Berlin's clocks go forward on 28 March and back on 31 October, both at 01:00 UTC.
test.each([
  ['work that just fits', night, '2027-01-10T02:00Z', 30, 'continue', 'open'],
  ['work that ends a minute late', night, '2027-01-10T02:01Z', 30, 'pause', '2027-01-11T00:00Z'],
  ['a window that opens soon', night, '2027-01-09T23:55Z', 30, 'wait', '2027-01-10T00:00Z'],
  ['a window that loses an hour', night, '2027-03-28T00:50Z', 45, 'pause', '2027-03-28T23:00Z'],
  ['a window that gains an hour', night, '2027-10-31T00:30Z', 120, 'continue', 'open'],
  ['the day after the start', saturday, '2027-01-09T23:30Z', 30, 'continue', 'open'],
  ['the same time on another day', saturday, '2027-01-08T23:30Z', 30, 'pause', '2027-01-09T21:00Z'],
  ['a window that is too short', night, '2027-01-10T00:00Z', 200, 'pause', 'no window is long enough'],
  [
    'a window in the skipped hour',
    berlin({ days: ['sun'], start: '02:00', end: '03:00' }),
    '2027-03-22T00:00Z',
    30,
    'pause',
    '2027-04-04T00:00Z',
  ],
  [
    'adjacent windows',
    berlin({ start: '22:00', end: '24:00' }, { start: '0:00', end: '1:00' }),
    '2027-01-09T22:50Z',
    60,
    'continue',
    'open',
  ],
] as const)('%s', (...row) => {
  const [, options, now, minutes, kind, says] = row;
  expect(windowResult(options, Date.parse(now), minutes * minute)).toEqual({
    kind,
    says: expect.stringContaining(says) as unknown,
  });
});

test.each([
  ['in winter', '2027-01-10T02:30Z', '2027-01-11T00:00Z'],
  ['when the clocks go forward', '2027-03-28T01:30Z', '2027-03-28T23:00Z'],
  ['when the clocks go back', '2027-10-31T02:30Z', '2027-11-01T00:00Z'],
])(
  '%s, a run pauses before the node that would not fit, and continues in the next window',
  async (_, closes, opens) => {
    const run = new CheckedRun();
    const { time } = run.scenario.world;
    const window = maintenanceCheck({ ...night, nodeMinutes: 45 });
    const checks: Check[] = [
      { ...window, start: (event) => window.start({ ...event, now: event.now + offset }) },
    ];
    // Sets the clock so that the window has enough time left for the canary, but not for the second node.
    let offset = Date.parse(closes) - 45 * minute - 12_000 - time.now;
    expect(await run.run(checks)).toMatchObject({
      kind: 'paused',
      because: expect.stringContaining(opens) as unknown,
    });
    expect([await run.replaced(), run.problems()]).toEqual([['kv-1'], []]);
    await run.scenario.ask('resume', 'too early');
    expect(await run.run(checks)).toMatchObject({ kind: 'paused' });
    offset = Date.parse(opens) - time.now;
    await run.scenario.ask('resume', 'the window is open');
    expect(await run.run(checks)).toMatchObject({ kind: 'finished' });
    expect(run.aftermath()).toEqual([]);
  },
);
