import { S3Client } from '@aws-sdk/client-s3';
import { expect, test } from 'vitest';
import { requireBucket, type StateBucket } from './state-bucket.js';

/** An S3 client that answers HeadBucket with this status, and records the requests. */
function answering(status: number): { readonly s3: S3Client; readonly sent: string[] } {
  const sent: string[] = [];
  const s3 = new S3Client({ region: 'us-east-1' });
  s3.send = (command: object) => {
    sent.push(command.constructor.name);
    if (status === 200 || command.constructor.name !== 'HeadBucketCommand') return Promise.resolve({});
    const name = status === 404 ? 'NotFound' : '403';
    return Promise.reject(Object.assign(new Error(name), { name, $metadata: { httpStatusCode: status } }));
  };
  return { s3, sent };
}

const bucket: StateBucket = {
  name: 'moult-state',
  owner: '123456789012',
  from: 'account',
  region: 'eu-central-1',
  cloud: 'aws',
};

test('a missing state bucket is not created, and the error names the setup command', async () => {
  const { s3, sent } = answering(404);
  await expect(requireBucket({ s3 }, bucket)).rejects.toMatchObject({
    message: 'There is no bucket moult-state: this account is not set up in eu-central-1.',
    next: 'npx @moult/infra-setup create --region eu-central-1',
  });
  expect(sent).toEqual(['HeadBucketCommand']);
});

test('the setup command includes a custom bucket name', async () => {
  const { s3 } = answering(404);
  await expect(requireBucket({ s3 }, { ...bucket, from: 'given' })).rejects.toMatchObject({
    next: 'npx @moult/infra-setup create --region eu-central-1 --state-bucket moult-state',
  });
});

test.each([
  ['that exists', 200],
  ['whose existence check is forbidden', 403],
])('a bucket %s is enough', async (_, status) => {
  const { s3 } = answering(status);
  await expect(requireBucket({ s3 }, bucket)).resolves.toBeUndefined();
});

test('the bucket is created on a local cloud', async () => {
  const { s3, sent } = answering(404);
  await requireBucket({ s3 }, { ...bucket, cloud: 'local' });
  expect(sent.at(-1)).toBe('CreateBucketCommand');
});
