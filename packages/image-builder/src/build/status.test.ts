import { expect, test } from 'vitest';
import { tagKeys, tags } from './tags.js';
import { fakeEc2 } from '../testing/fake-ec2.js';
import { changeStatus } from '../catalogue/images.js';
import { mayBecome, type ImageStatus } from './status.js';

const all: readonly ImageStatus[] = ['candidate', 'tested', 'released', 'revoked'];

// Safety rule: no sequence of status changes may promote an untested image.
test('a tested image can be promoted, any image can be revoked, and only its build marks a candidate as tested', () => {
  const moves = all.flatMap((from) => all.filter((to) => mayBecome(from, to)).map((to) => `${from} → ${to}`));
  expect(moves).toEqual([
    'candidate → revoked',
    'tested → released',
    'tested → revoked',
    'released → revoked',
  ]);
});

test('marking a candidate as tested is refused, and no tag is written', async () => {
  const record = { [tagKeys.image]: 'demo', [tagKeys.version]: 'v1', [tagKeys.status]: 'candidate' };
  const { ec2, calls } = fakeEc2(() => ({ Images: [{ ImageId: 'ami-1', Tags: tags(record) }] }));
  await expect(changeStatus(ec2, 'ami-1', 'tested')).rejects.toThrow(
    'Cannot change the status of ami-1 from candidate to tested.',
  );
  expect(calls.map(({ action }) => action)).toEqual(['DescribeImages']);
});
