import { expect, test } from 'vitest';
import { pickTemplate } from './pick-template.js';

const versions = [
  { version: 1, content: 'old' },
  { version: 2, content: 'new' },
  { version: 3, content: 'old' },
];

test('a rollback uses the template version of the untouched nodes', () => {
  expect(pickTemplate({ id: 'lt-1', version: 3 }, versions, [1, 1, 2])).toEqual({ id: 'lt-1', version: 1 });
});

test('an upgrade uses the template version that was created for it', () => {
  expect(pickTemplate({ id: 'lt-1', version: 2 }, versions, [1, 1, 1])).toEqual({ id: 'lt-1', version: 2 });
});

test('a version that EC2 does not list yet is used as Terraform reports it', () => {
  expect(pickTemplate({ id: 'lt-1', version: 4 }, versions, [1, 1, 1])).toEqual({ id: 'lt-1', version: 4 });
});
