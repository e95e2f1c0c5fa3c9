import { EC2Client } from '@aws-sdk/client-ec2';
import { expect, test } from 'vitest';
import type { DesiredDeployment } from '../release/desired-deployment.js';
import { commandHints } from '../../messages/command-hints.js';
import { clusterTags, recordedSession } from '../../testing/recorded-session.js';
import { description } from '../../testing/test-session.js';
import { releaseOf } from '../engine/release-of.js';
import { chooseImage } from './choose-image.js';

/** An EC2 that has no image. */
function emptyEc2(): EC2Client {
  const body = new TextEncoder().encode('<DescribeImagesResponse><imagesSet/></DescribeImagesResponse>');
  const response = { statusCode: 200, headers: {}, body };
  return new EC2Client({
    region: 'us-east-1',
    credentials: { accessKeyId: 'nobody', secretAccessKey: 'nothing' },
    requestHandler: { handle: () => Promise.resolve({ response }) },
    streamCollector: (bytes: Uint8Array) => Promise.resolve(bytes),
  });
}

test('outside a checkout, the hint for a missing image is not an Nx target', async () => {
  const release = { image: { name: 'consul', version: 'v2' } } as DesiredDeployment;
  const hints = commandHints('infra-v2', 'create', 'bin');

  await expect(chooseImage(emptyEc2(), release, null, hints)).rejects.toMatchObject({
    exitCode: 4,
    next: 'npx @moult/image-builder build FOLDER',
  });
});

const withStandby = [{ Key: 'moult:conversion', Value: 'with-standby' }];
const blocked = expect.stringContaining('would keep new commits on one volume') as string;

test.each([
  ['an image of an older Moult may not', true, [], blocked],
  ['an image that converts a standby too may', true, withStandby, undefined],
  ['any image of a service that needs no converted standby may', undefined, [], undefined],
])('%s begin a conversion', async (_, convertsWithStandby, tags, blocker) => {
  const sources = 'postgres=debian:17.12:x,postgres-before=debian:15.20:x';
  const Tags = [...clusterTags({ status: 'tested', sources }), ...tags];
  const { session } = recordedSession({
    DescribeImagesCommand: { Images: [{ ImageId: 'ami-1', CreationDate: '2026', Tags }] },
  });
  const release = {
    image: { name: 'postgres', version: 'v3' },
    service: { name: 'postgres', provisioning: { convertsWithStandby } },
  };
  const chosen = await chooseImage(
    session.clients.ec2Reads,
    release as unknown as DesiredDeployment,
    null,
    session.hints,
  );
  expect(releaseOf(description, { ...chosen, strategy: 'swap' }).conversionBlocker).toEqual(blocker);
});
