import { expect, test } from 'vitest';
import { listHealthProblems } from './check-environment.js';

const nodes = [{ node: 'kv-1', instance: 'i-1', version: '1.0.0', isHealthy: true }];

test.each([
  ['unavailable', ['The data is not healthy: books are lost.']],
  ['unknown', ['The data is not healthy: books are lost.']],
  ['warning', []],
] as const)(
  'healthy members whose data has a finding that is %s have the problems %j',
  (severity, problems) => {
    const findings = [{ name: 'lost', severity, message: 'books are lost' }];
    expect(listHealthProblems({ nodes, data: { findings } })).toEqual(problems);
  },
);
