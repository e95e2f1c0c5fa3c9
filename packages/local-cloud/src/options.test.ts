import { expect, test } from 'vitest';
import { settle } from './options.js';

test('throttling defaults to on with the ec2 latency profile, and can be set separately', () => {
  expect(settle({}).throttling).toBe('off');
  expect(settle({ latency: 'fast' }).throttling).toBe('off');
  expect(settle({ latency: 'ec2' }).throttling).toBe('ec2');
  expect(settle({ latency: 'ec2', throttling: 'off' }).throttling).toBe('off');
  expect(settle({ throttling: 'ec2' }).throttling).toBe('ec2');
});
