import type { IAMClient, PutRolePolicyCommand } from '@aws-sdk/client-iam';
import { expect, test } from 'vitest';
import { allows } from '../permissions/allows.js';
import type { PolicyDocument } from '../permissions/policy-document.js';
import { grantArchiveRead } from './archive-grant.js';

test('a grant covers the archive only in a bucket of the expected owner', async () => {
  let text = '';
  const send = ({ input }: PutRolePolicyCommand) => Promise.resolve((text = input.PolicyDocument ?? ''));
  const grant = { partition: 'aws', bucket: 'state', folder: 'archive', until: new Date('2027-01-02') };
  await grantArchiveRead({ send } as unknown as IAMClient, 'role', { ...grant, owner: '111111111111' });
  const mayRead = (owner: string) =>
    allows(JSON.parse(text) as PolicyDocument, {
      action: 's3:GetObject',
      resource: 'arn:aws:s3:::state/archive/wal',
      context: { 'aws:CurrentTime': '2027-01-01', 'aws:ResourceAccount': owner },
    });
  expect([mayRead('111111111111'), mayRead('222222222222')]).toEqual([true, false]);
});
