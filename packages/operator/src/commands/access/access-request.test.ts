import { expect, test } from 'vitest';
import { accessRequest } from './access-request.js';

test('by default, an application gets the key prefix of its name for 90 days', () => {
  expect(accessRequest(['issue', 'billing'], {})).toEqual({
    does: 'issue',
    wanted: { name: 'billing', prefix: null, days: 90 },
    folder: undefined,
    delivery: 'folder',
  });
  expect(accessRequest(['issue', 'billing'], { prefix: '/b/', days: 7, out: 'there' })).toEqual({
    does: 'issue',
    wanted: { name: 'billing', prefix: '/b/', days: 7, daysSaid: true },
    folder: 'there',
    delivery: 'folder',
  });
  expect(accessRequest(['list'], {})).toEqual({ does: 'list' });
  expect(accessRequest(['end', 'billing'], {})).toEqual({ does: 'end', name: 'billing' });
});

const invalidDays = '--days: must be a whole number from 1 to 365.';

test.each([
  [['revoke', 'billing'], {}, 'access revoke: must be issue NAME, list, end NAME or enable.'],
  [['issue'], {}, 'access issue: specify the name of the application.'],
  [['issue', 'a', 'b'], {}, 'access issue does not take b.'],
  [['list', 'billing'], {}, 'access list does not take billing.'],
  [['issue', 'Billing'], {}, 'Billing: must be 1 to 40 lower-case letters'],
  [['issue', 'billing'], { prefix: '' }, '--prefix: must not be empty'],
  [['issue', 'billing'], { days: 0 }, invalidDays],
  [['issue', 'billing'], { days: Number.NaN }, invalidDays],
])('%j with %j is refused with the cause', (words, options, says) => {
  expect(() => accessRequest(words, options)).toThrow(says);
});

test('--monitoring reaches the service, and excludes access to data', () => {
  expect(accessRequest(['issue', 'prometheus'], { monitoring: true })).toMatchObject({
    wanted: { monitoring: true },
  });
  for (const rules of [{ prefix: 'shop' }, { policy: 'rules' }])
    expect(() => accessRequest(['issue', 'prometheus'], { monitoring: true, ...rules })).toThrow(
      'cannot be combined',
    );
});
