import { GetObjectCommand, PutObjectCommand } from '@aws-sdk/client-s3';
import { expect, test } from 'vitest';
import { type ClientOptions, newClients } from './clients.js';

const key = 'arn:aws:kms:eu-central-1:123456789012:key/1';
const kmsDefault = `<ServerSideEncryptionConfiguration><Rule><ApplyServerSideEncryptionByDefault><SSEAlgorithm>aws:kms</SSEAlgorithm><KMSMasterKeyID>${key}</KMSMasterKeyID></ApplyServerSideEncryptionByDefault></Rule></ServerSideEncryptionConfiguration>`;

interface Request {
  readonly method: string;
  readonly query: object;
  readonly headers: Readonly<Record<string, string>>;
}

/** A bucket that accepts only writes with the given encryption headers, and denies everything else. */
function bucket(accepted: string, { configuration = '', denial = 'Access Denied' } = {}) {
  const writes: string[] = [];
  const reply = (statusCode: number, xml: string) =>
    Promise.resolve({ response: { statusCode, headers: {}, body: Buffer.from(xml) } });
  const handle = ({ method, query, headers }: Request) => {
    const header = 'x-amz-server-side-encryption';
    const sent = [headers[header], headers[`${header}-aws-kms-key-id`]].join(' ').trim();
    if (method === 'PUT') writes.push(sent);
    if (method === 'PUT' && sent === accepted) return reply(200, '');
    if ('encryption' in query && configuration !== '') return reply(200, configuration);
    return reply(403, `<Error><Code>AccessDenied</Code><Message>${denial}</Message></Error>`);
  };
  const credentials = { accessKeyId: 'test', secretAccessKey: 'test' };
  const { s3 } = newClients({
    region: 'us-east-1',
    credentials,
    requestHandler: { handle },
  } as ClientOptions);
  const at = { Bucket: 'state', Key: 'moult/lease.json' };
  return {
    writes,
    put: () => s3.send(new PutObjectCommand({ ...at, Body: '{}' })),
    get: () => s3.send(new GetObjectCommand(at)),
  };
}

test.each([
  ['no header', '', '', ['', '']],
  ['AES256, and whose configuration cannot be read', 'AES256', '', ['', 'AES256', 'AES256']],
  ['its KMS key', `aws:kms ${key}`, kmsDefault, ['', `aws:kms ${key}`, `aws:kms ${key}`]],
])('writes succeed in a bucket that requires %s', async (_, accepted, configuration, expected) => {
  const { put, writes } = bucket(accepted, { configuration });
  await put();
  await put();
  expect(writes).toEqual(expected);
});

test('a denied use of the KMS key does not fall back to another key', async () => {
  const { put, writes } = bucket('AES256', { denial: 'not authorized to perform: kms:GenerateDataKey' });
  await expect(put()).rejects.toMatchObject({ name: 'AccessDenied' });
  expect(writes).toEqual(['']);
});

test('an access error names the bucket, the key and the remedy', async () => {
  const { put, get } = bucket(`aws:kms ${key}`);
  await expect(put()).rejects.toThrow(
    /^Cannot write s3:\/\/state\/moult\/lease.json: .*GetEncryptionConfiguration/,
  );
  await expect(get()).rejects.toThrow(/^Cannot access s3:\/\/state\/moult\/lease.json: .*bucket policy/);
});
