import { expect, test } from 'vitest';
import { instanceAnswer } from '../testing/answers.js';
import { scriptedEc2 } from '../testing/scripted-ec2.js';
import { type ImageFit, type InstanceFit, readInstanceRequirements, unfitFor } from './image-fit.js';

const image: ImageFit = {
  kind: 'found',
  image: { id: 'ami-2', name: 'etcd-2', version: '2026-01-31', status: 'released' },
  architecture: 'x86_64',
  virtualization: 'hvm',
  rootGiB: 8,
};
const instance: InstanceFit = { node: 'kv-1', architecture: 'x86_64', virtualization: 'hvm', rootGiB: 8 };

// Safety rule: an incompatible image is detected before any node is down.
test.each([
  [{}, []],
  [{ rootGiB: 20 }, ['The root volume of kv-1 has 20 GiB, and that of ami-2 8: build the image with 20.']],
  [{ architecture: 'arm64' }, ['kv-1 is arm64, and ami-2 is for x86_64.']],
  [{ virtualization: 'paravirtual' }, ['kv-1 is virtualized by paravirtual, and ami-2 is for hvm.']],
])('an instance that differs by %j', (differs, said) => {
  expect(unfitFor(image, [{ ...instance, ...differs }])).toEqual(said);
});

test('an image without a reported root volume size is accepted', () => {
  expect(unfitFor({ ...image, rootGiB: null }, [instance])).toEqual([]);
});

test('an instance is known by its node’s name and the size of its root volume', async () => {
  const volume = '<volumeSet><item><volumeId>vol-root</volumeId><size>20</size></item></volumeSet>';
  const { ec2 } = scriptedEc2({ DescribeInstances: [instanceAnswer()], DescribeVolumes: [volume] });
  const nodes = [{ name: 'kv-1', instance: 'i-1' }] as unknown as Parameters<
    typeof readInstanceRequirements
  >[1]['nodes'];
  expect(await readInstanceRequirements(ec2, { nodes })).toMatchObject([{ ...instance, rootGiB: 20 }]);
});
