import { expect, test } from 'vitest';
import { ApiError } from '../protocol/error.js';
import { paperCloud } from '../testing/paper-cloud.js';

test('a VPC whose creation fails halfway can be created again with the same CIDR block', async () => {
  let tries = 0;
  const cloud = await paperCloud(
    {},
    {
      CreateVpc: () => ({ vpc: { vpcId: `vpc-0000000${String(2 + tries)}`, cidrBlock: '10.5.0.0/16' } }),
      DeleteVpc: () => ({}),
      AuthorizeSecurityGroupIngress: () => {
        tries += 1;
        if (tries === 1) throw new ApiError('InternalError', 'moto is busy', 500);
        return {};
      },
    },
  );
  expect(await cloud.refusal('CreateVpc', 'CidrBlock=10.5.0.0/16')).toBe('InternalError');
  expect(await cloud.refusal('CreateVpc', 'CidrBlock=10.5.0.0/16')).toBe('');
});
