import { expect, test } from 'vitest';
import { alarmScope, parseChecks } from './runner-checks.js';

const hook = { name: 'chat', on: ['run-end'], command: ['true'] };
const maintenance = { timeZone: 'UTC', windows: [{ start: '22:00', end: '02:00' }] };

test('letter case, long day names and undefined values are accepted', () => {
  const windows = [{ days: ['Saturday', 'SUN'], start: ' 2:00', end: '24:00' }];
  expect(
    parseChecks({
      approval: 'Canary',
      alarms: undefined,
      maintenance: { timeZone: 'europe/berlin', windows },
    }),
  ).toEqual({
    approval: 'canary',
    maintenance: {
      timeZone: 'europe/berlin',
      windows: [{ days: ['sat', 'sun'], start: '2:00', end: '24:00' }],
    },
  });
});

test.each([
  [{ hook: [] }, 'checks in moult.config.ts has no key hook'],
  [
    { hooks: [{ ...hook, command: './chat.sh prod' }] },
    'checks.hooks[0].command in moult.config.ts must be a list',
  ],
  [{ hooks: [{ ...hook, on: ['start'] }] }, 'must be one of run-start'],
  [{ hooks: [hook, hook] }, 'must have different names'],
  [{ hooks: [{ ...hook, timeoutSeconds: 3_601 }] }, 'from 1 to 3600'],
  [{ approval: true }, 'checks.approval'],
  [{ alarms: { names: [] } }, 'must not be empty'],
  [{ alarms: { names: ['arn:aws:cloudwatch:a'] } }, 'not its ARN'],
  [{ maintenance: { ...maintenance, timeZone: 'BST' } }, 'must be a time zone'],
  [{ maintenance: { ...maintenance, timeZone: 'Europe/Nowhere' } }, 'must be a time zone'],
  [{ maintenance: { ...maintenance, windows: [{ start: '2:00', end: '02:00' }] } }, 'different times'],
])('%j is refused', (given, says) => {
  expect(() => parseChecks(given)).toThrow(says);
});

test('false turns alarms and windows off, and only configured alarms need a permission', () => {
  expect(parseChecks({ alarms: false, maintenance: false })).toEqual({});
  expect([alarmScope({ alarms: false }), alarmScope({ alarms: { names: ['a'] } })]).toEqual([
    {},
    { readsAlarms: true },
  ]);
});
