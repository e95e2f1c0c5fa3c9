import { expect, test } from 'vitest';
import { chooseDatabaseGrant, monitoringGrant, readDatabasePrefix } from './database-grant.js';

const wanted = { name: 'shop', prefix: null, days: 90 };

test('an application gets the database of its name or prefix, and keeps it', () => {
  expect(chooseDatabaseGrant(wanted, undefined)).toBe('shop');
  expect(chooseDatabaseGrant({ ...wanted, prefix: 'orders' }, undefined)).toBe('orders');
  expect(chooseDatabaseGrant(wanted, 'orders')).toBe('orders');
});

test('a monitoring login stays one without the option, even after a restore has removed it', () => {
  expect(chooseDatabaseGrant({ ...wanted, monitoring: true }, undefined)).toBe(monitoringGrant);
  expect(chooseDatabaseGrant(wanted, monitoringGrant)).toBe(monitoringGrant);
  expect(readDatabasePrefix(monitoringGrant)).toBeNull();
  expect(chooseDatabaseGrant({ ...wanted, lostGrant: monitoringGrant }, undefined)).toBe(monitoringGrant);
});

test('one name never has both kinds of login', () => {
  const refusal = { kind: 'refused', next: { args: 'end shop' } };
  expect(chooseDatabaseGrant({ ...wanted, monitoring: true }, 'shop')).toMatchObject(refusal);
  expect(chooseDatabaseGrant({ ...wanted, prefix: 'shop' }, monitoringGrant)).toMatchObject(refusal);
});
