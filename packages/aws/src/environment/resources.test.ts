import { EC2Client } from '@aws-sdk/client-ec2';
import { expect, test, vi } from 'vitest';
import { tagKeys } from '../ec2/tags.js';
import { listResources } from './resources.js';

const volumeOf = (environment: string) => ({
  VolumeId: `vol-of-${environment}`,
  Tags: [{ Key: tagKeys.environment, Value: environment }],
});

// Safety rule: a sweep deletes everything that is listed for an environment name taken from a tag.
test('an environment named "*" lists only its own resources', async () => {
  const ec2 = new EC2Client({ region: 'eu-west-1' });
  // EC2 treats that filter value as a wildcard, and returns everything.
  const all = { Volumes: [volumeOf('prod'), volumeOf('*')] };
  vi.spyOn(ec2, 'send').mockImplementation(() => Promise.resolve(all) as never);
  expect((await listResources(ec2, '*')).map(({ id }) => id)).toEqual(['vol-of-*']);
  expect(await listResources(ec2, null)).toHaveLength(2);
});
