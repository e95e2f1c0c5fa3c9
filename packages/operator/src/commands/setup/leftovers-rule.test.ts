import { type LifecycleRule, S3Client } from '@aws-sdk/client-s3';
import { expect, test } from 'vitest';
import { named } from '../../testing/aws-clients.js';
import { addLeftoversRule } from './leftovers-rule.js';

/** A bucket with this lifecycle configuration or error, and the requests that would replace its configuration. */
function bucket(lifecycle: object): { readonly s3: S3Client; readonly written: readonly unknown[] } {
  const written: unknown[] = [];
  const send = (command: { readonly input: unknown }): Promise<unknown> => {
    if (command.constructor.name.startsWith('Put')) return Promise.resolve(written.push(command.input));
    return lifecycle instanceof Error ? Promise.reject(lifecycle) : Promise.resolve(lifecycle);
  };
  return { s3: Object.assign(new S3Client({ region: 'us-east-1' }), { send }), written };
}

const logs: LifecycleRule = { ID: 'logs', Status: 'Enabled', Expiration: { Days: 90 } };
const added = {
  ID: 'moult-leftovers',
  Status: 'Enabled',
  Filter: { Prefix: 'moult/' },
  Expiration: { ExpiredObjectDeleteMarker: true },
  AbortIncompleteMultipartUpload: { DaysAfterInitiation: 7 },
};

test('an existing bucket gets the rule, and keeps its own rules and its size limit for transitions', async () => {
  const own = { ...logs, Filter: { Tag: { Key: 'kind', Value: 'log' } } };
  const TransitionDefaultMinimumObjectSize = 'varies_by_storage_class';
  const { s3, written } = bucket({ Rules: [own], TransitionDefaultMinimumObjectSize });
  expect(await addLeftoversRule(s3, 'state')).toBe(true);
  expect(written).toEqual([
    { Bucket: 'state', LifecycleConfiguration: { Rules: [own, added] }, TransitionDefaultMinimumObjectSize },
  ]);
});

test('a rule in the older syntax still expires only the objects below its prefix', async () => {
  const { s3, written } = bucket({ Rules: [{ ...logs, Prefix: 'logs/' }] });
  await addLeftoversRule(s3, 'state');
  expect(written).toEqual([
    { Bucket: 'state', LifecycleConfiguration: { Rules: [{ ...logs, Filter: { Prefix: 'logs/' } }, added] } },
  ]);
});

test.each([
  ['has disabled the rule', { Rules: [{ ...added, Status: 'Disabled' }] }],
  ['has no configuration, which Terraform creates', named('NoSuchLifecycleConfiguration', 'none')],
])('a bucket is not changed if it %s', async (_, lifecycle) => {
  const { s3, written } = bucket(lifecycle);
  expect([await addLeftoversRule(s3, 'state'), written]).toEqual([false, []]);
});

test('rules that cannot be read are not replaced', async () => {
  const { s3, written } = bucket(named('AccessDenied', 'denied'));
  await expect(addLeftoversRule(s3, 'state')).rejects.toThrow('denied');
  expect(written).toEqual([]);
});
