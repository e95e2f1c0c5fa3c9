import type { PolicyDocument } from '@moult/aws';
import { expect, test } from 'vitest';
import { policyToPrint } from './policy.js';

const statement = (Sid: string) => ({ Sid, Effect: 'Allow', Action: [], Resource: ['x'.repeat(4_000)] });
const large = { Version: '2012-10-17', Statement: [statement('A'), statement('B')] } as PolicyDocument;

test.each([2, '2'])('the part %j of a policy is its second', (part) => {
  expect(policyToPrint(large, part).Statement).toEqual([statement('B')]);
});

test.each([0, 1.5, 3, '3', '', '01', 'two'])('the part %j is refused', (part) => {
  expect(() => policyToPrint(large, part)).toThrow(expect.objectContaining({ reasons: ['invalid-input'] }));
});
