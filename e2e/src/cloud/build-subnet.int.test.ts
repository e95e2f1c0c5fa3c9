import { DescribeSubnetsCommand } from '@aws-sdk/client-ec2';
import { Waits } from '@moult/image-builder';
import { expect, test } from 'vitest';
import { bothImages } from '../rehearse/both-images.js';
import { plainUpgrade } from '../scenario/upgrade.js';
import { loadRehearsal } from '../service/rehearsals.js';
import { openCloud, type RehearsalCloud } from './rehearsal-cloud.js';

const ignore = (): void => undefined;

function open(): Promise<RehearsalCloud> {
  return openCloud({ cloud: 'local', latency: 'fast', seed: 1, region: 'us-east-1', say: ignore });
}

/** The CIDR block in which a rehearsal on this cloud would build its images. */
async function buildBlock(cloud: RehearsalCloud): Promise<string | undefined> {
  const show = { say: ignore, detail: ignore, waits: new Waits(() => 0) };
  const interrupts = { first: new AbortController().signal };
  const parts = { service: await loadRehearsal('consul-os'), scenario: plainUpgrade, show, interrupts };
  let subnet = '';
  const building = bothImages(parts, cloud, {
    freeBytes: () => 0,
    provideImage: (_, { subnetId }) => {
      subnet = subnetId ?? 'none';
      return Promise.reject(new Error('not built'));
    },
  });
  await expect(building).rejects.toThrow('not built');
  const { Subnets } = await cloud.clients.ec2Reads.send(new DescribeSubnetsCommand({ SubnetIds: [subnet] }));
  return Subnets?.[0]?.CidrBlock;
}

test('two rehearsals on one host build their images in different blocks, outside the default VPC', async () => {
  await using first = await open();
  await using second = await open();
  const blocks = [await buildBlock(first), await buildBlock(second)];
  for (const block of blocks) expect(block).toMatch(/^10\.140\.\d+\.0\/24$/);
  expect(blocks[0]).not.toBe(blocks[1]);
});
