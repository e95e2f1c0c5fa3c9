import { EC2Client } from '@aws-sdk/client-ec2';
import { expect, test, vi } from 'vitest';
import { tagKeys } from '../ec2/tags.js';
import { listResources } from './resources.js';

const volumeOf = (environment: string) => ({
  VolumeId: `vol-of-${environment}`,
  Tags: [{ Key: tagKeys.environment, Value: environment }],
});

// Safety rule: `sweep` takes environment names from tags and deletes every resource listed for them, so a name must never act as a
// wildcard.
test('an environment named "*" lists only its own resources', async () => {
  const ec2 = new EC2Client({ region: 'eu-west-1' });
  // EC2 treats `*` in a filter as a wildcard, and returns the volumes of all environments.
  const all = { Volumes: [volumeOf('prod'), volumeOf('*')] };
  vi.spyOn(ec2, 'send').mockImplementation(() => Promise.resolve(all) as never);
  expect((await listResources(ec2, '*')).map(({ id }) => id)).toEqual(['vol-of-*']);
  expect(await listResources(ec2, null)).toHaveLength(2);
});
