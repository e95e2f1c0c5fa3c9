import { expect, test } from 'vitest';
import { scriptedParts } from '../testing/parts.js';
import { readProtection } from './protection.js';

const answer = (attribute: string, value: string): string =>
  `<instanceId>i-1</instanceId><${attribute}><value>${value}</value></${attribute}>`;

test('termination and stop protection are reported, and omitted if they cannot be read', async () => {
  const denied = { code: 'UnauthorizedOperation', status: 403 };
  const { parts } = scriptedParts({
    DescribeInstanceAttribute: [
      answer('disableApiTermination', 'false'),
      answer('disableApiStop', 'true'),
      answer('disableApiTermination', 'true'),
      denied,
    ],
  });
  expect(Object.fromEntries(await readProtection(parts.ec2Reads, ['i-1', 'i-2']))).toEqual({
    'i-1': { protection: 'off', stopProtection: 'on' },
    'i-2': { protection: 'on' },
  });
});
