import { expect, test } from 'vitest';
import { paperCloud, type PaperCloud } from '../testing/paper-cloud.js';

const anHour = 3_600_000;

/** A cloud with a volume of 4 GiB. */
async function withVolume(): Promise<{
  cloud: PaperCloud;
  id: string;
  modify: (query: string) => Promise<string>;
}> {
  const cloud = await paperCloud({ latency: 'ec2' });
  await cloud.call('CreateVolume', 'AvailabilityZone=us-east-1a&Size=4&VolumeType=gp3');
  await cloud.clock.advance(anHour);
  const id = cloud.context.store.volumes.all()[0]?.id ?? '';
  return { cloud, id, modify: (query) => cloud.refusal('ModifyVolume', `VolumeId=${id}&${query}`) };
}

test("a volume grows, and the modification's progress is reported", async () => {
  const { cloud, id, modify } = await withVolume();
  expect(await cloud.refusal('DescribeVolumesModifications', `VolumeId.1=${id}`)).toBe(
    'InvalidVolumeModification.NotFound',
  );
  expect(await modify('Size=8&Iops=4000')).toBe('');
  await cloud.clock.advance(anHour);
  expect(cloud.context.store.volumes.get(id)).toMatchObject({ sizeGiB: 8, iops: 4000, state: 'available' });
  const told = await cloud.call(
    'DescribeVolumesModifications',
    'Filter.1.Name=target-size&Filter.1.Value.1=8',
  );
  expect(told).toMatchObject({
    volumeModificationSet: {
      item: [{ volumeId: id, modificationState: 'completed', originalSize: 4, progress: 100 }],
    },
  });
});

test('a volume cannot shrink or get performance settings that its type lacks', async () => {
  const { modify } = await withVolume();
  expect(await modify('Size=3')).toBe('InvalidParameterValue');
  expect(await modify('VolumeType=gp2&Iops=3000')).toBe('InvalidParameterCombination');
  expect(await modify('')).toBe('MissingParameter');
});

test('modifications must be sequential, with at most four per day', async () => {
  const { cloud, modify } = await withVolume();
  expect(await modify('Size=5')).toBe('');
  expect(await modify('Size=6')).toBe('IncorrectModificationState');
  for (const size of [6, 7, 8]) {
    await cloud.clock.advance(anHour);
    expect(await modify(`Size=${size}`)).toBe('');
  }
  await cloud.clock.advance(anHour);
  expect(await modify('Size=9')).toBe('VolumeModificationRateExceeded');
  await cloud.clock.advance(20 * anHour);
  expect(await modify('Size=9')).toBe('');
});
