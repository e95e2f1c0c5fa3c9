import type { ClusterDescription } from '@moult/cluster-stack/internal';
import { expect, test } from 'vitest';
import type { ChosenImage } from '../session/choose-image.js';
import { releaseOf } from './release-of.js';

const description: ClusterDescription = {
  environment: 'prod',
  cluster: 'consul',
  release: 'infra-v2',
  region: 'us-east-1',
  vpcId: 'vpc-0a',
  cidr: '10.7.0.0/16',
  securityGroupId: 'sg-0a',
  imageId: 'ami-0a',
  launchTemplate: { id: 'lt-0a', version: 2 },
  nodes: [1, 2, 3].map((at) => ({
    name: `consul-${String(at)}`,
    zone: 'us-east-1a',
    subnetId: 'subnet-0a',
    volumeId: `vol-0${String(at)}`,
    serviceAddress: `10.7.0.1${String(at)}`,
  })),
};

test('extra fields of an image are dropped without an error', () => {
  const chosen: ChosenImage = {
    image: { id: 'ami-0a', name: 'consul', version: 'v2', status: 'tested' },
    serviceVersion: '1.8.7',
    architecture: 'x86_64',
  };
  const release = releaseOf(description, { ...chosen, strategy: 'swap' });
  expect(release).toMatchObject({ image: chosen.image, serviceVersion: '1.8.7', strategy: 'swap' });
  expect(release).not.toHaveProperty('architecture');
});
