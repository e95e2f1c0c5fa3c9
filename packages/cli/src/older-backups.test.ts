import { expect, test } from 'vitest';
import { builtInServices } from './built-in.js';

test.each<[string, string, string, boolean, string?]>([
  ['consul', '1.8.7', '1.10.1', true],
  ['consul', '1.8.7', '1.14.11', false],
  ['consul', '1.10.1', '1.8.7', false],
  ['etcd', '3.4.23', '3.5.30', true],
  ['etcd', '3.5.30', '3.6.17', true],
  ['etcd', '3.5.36', '3.7.4', false],
  ['etcd', '3.6.17', '3.5.36', false],
  ['postgres', '17.12', '18.6', false],
  ['mongodb', '7.0.34', '8.0.23', true],
  ['mongodb', '7.0.34', '8.3.7', false, '7.0'],
  ['mongodb', '8.0.23', '8.3.7', true, '8.0'],
  ['mongodb', '8.0.23', '8.3.7', false, '7.0'],
  ['mongodb', '8.0.23', '8.3.7', false, '7.0 to 8.0'],
  ['mongodb', '8.0.23', '8.3.7', false],
  ['mongodb', '8.0.23', '7.0.34', false, '8.0'],
  ['cassandra', '4.1.10', '5.0.9+cassandra-4', true],
  ['cassandra', '4.1.10', '5.0.9', true],
  ['cassandra', '5.0.9+cassandra-4', '5.0.9+upgrading', true],
  ['cassandra', '5.0.9', '5.0.9+cassandra-4', false],
  ['cassandra', '5.0.9+cassandra-4', '4.1.10', false],
])('a backup of %s %s opens on %s: %s', async (...row) => {
  const [name, serviceVersion, version, opens, dataFormat] = row;
  const service = await builtInServices.find((one) => one.name === name)?.load();
  const backup = { serviceVersion, ...(dataFormat === undefined ? {} : { dataFormat }) };
  expect(service?.backup).toBeDefined();
  expect(service?.backup?.opensOlder?.(backup, version) ?? false).toBe(opens);
});
