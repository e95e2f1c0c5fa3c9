import { expect, test } from 'vitest';
import { fileOptions, instanceSelection } from './run-adopt-command.js';

test('instances are named by ids, by names or by a tag', () => {
  expect(instanceSelection({ instances: ' i-1, i-2,i-2, ' })).toEqual({ by: 'id', ids: ['i-1', 'i-2'] });
  expect(instanceSelection({ names: 'kv 1,kv 2' })).toEqual({ by: 'name', names: ['kv 1', 'kv 2'] });
  expect(instanceSelection({ tag: 'Role=a=b' })).toEqual({ by: 'tag', key: 'Role', value: 'a=b' });
});

test.each([
  [{}, /one of --instances, --names or --tag/],
  [{ instances: 'i-1', tag: 'a=b' }, /one of --instances/],
  [{ instances: 'kv-1' }, /kv-1 is not an instance id/],
  [{ tag: 'Role' }, /Role is not a tag like Role=database/],
  [{ names: ' , ' }, /list of instances is empty/],
])('%o is refused with the cause', (options, says) => {
  expect(() => instanceSelection(options)).toThrow(says);
});

test('paths of --carry are normalized, and must be absolute', () => {
  expect(fileOptions({ carry: ['/etc//kv/', '/etc/kv', '/opt/a/../b'], yesMissingPrograms: true })).toEqual({
    files: 'programs',
    carry: ['/etc/kv', '/opt/b'],
  });
  for (const path of ['kv.pem', '/', '/etc/..', '/etc/a\nb'])
    expect(() => fileOptions({ carry: [path] })).toThrow('--carry');
});
