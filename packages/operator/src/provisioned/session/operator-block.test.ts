import { expect, test } from 'vitest';
import { accessFrom } from '../../account/cloud-access.js';
import { findOperatorBlock } from './operator-block.js';

const aws = accessFrom({}, 'eu-central-1');
const local = accessFrom({ AWS_ENDPOINT_URL: 'http://127.0.0.1:4566' }, 'us-east-1');

test('on AWS, the operator block is the source address that AWS sees', async () => {
  expect(await findOperatorBlock(aws, '10.1.0.0/16', () => Promise.resolve('203.0.113.7\n'))).toBe(
    '203.0.113.7/32',
  );
});

test.each(['', '<html>', '::1'])(
  'a response that is not an address (%j) is refused, and never opens SSH to all',
  async (answer) => {
    await expect(findOperatorBlock(aws, '10.1.0.0/16', () => Promise.resolve(answer))).rejects.toThrow(
      /could not be determined/,
    );
  },
);

test("on a local cloud, the operator block is the host's address in the VPC", async () => {
  const nobody = (): Promise<string> => Promise.reject(new Error('nobody is asked'));
  expect(await findOperatorBlock(local, '10.9.0.0/16', nobody)).toBe('10.9.0.1/32');
});

test('a failed address lookup is reported with its cause and the flag', async () => {
  const ask = (): Promise<string> => Promise.reject(new Error('SSH goes by ProxyJump bastion'));
  await expect(findOperatorBlock(aws, '10.1.0.0/16', ask)).rejects.toThrow(
    /address of this machine could not be determined: SSH goes by ProxyJump bastion\. Use --operator-cidr ADDRESS\/32/,
  );
});
