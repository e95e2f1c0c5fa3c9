import { type PutParameterCommandInput, SSMClient } from '@aws-sdk/client-ssm';
import { expect, test } from 'vitest';
import { ClusterSecrets } from './secrets.js';

/** The keys of the tags that a new secret gets. */
async function tagged(expires?: string): Promise<readonly (string | undefined)[]> {
  const client = new SSMClient({ region: 'us-east-1' });
  const sent: PutParameterCommandInput[] = [];
  client.middlewareStack.add(
    () => (args) => {
      sent.push(args.input as PutParameterCommandInput);
      return Promise.resolve({ output: { $metadata: {} }, response: {} });
    },
    { step: 'initialize' },
  );
  await new ClusterSecrets(client, { environment: 'e', cluster: 'c' }, expires).ensure('a', () => 'value');
  return sent.flatMap(({ Tags = [] }) => Tags.map(({ Key }) => Key));
}

test('only the secrets of a temporary environment have an expiry tag', async () => {
  const whose = ['moult:environment', 'moult:cluster'];
  expect(await tagged()).toEqual(whose);
  expect(await tagged('2026-01-01T00:00:00Z')).toEqual([...whose, 'moult:expires']);
});
