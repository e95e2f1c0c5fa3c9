import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { PutObjectCommand } from '@aws-sdk/client-s3';
import { expect, test } from 'vitest';
import { account, testSession } from '../../testing/test-session.js';
import { readSecretsNote } from '../../state/secrets-note.js';
import { recordsOf } from '../session/cluster-session.js';

const released = join(import.meta.dirname, '../../../../../tools/testdata/released/8a8bce09/secrets.json');

test('the progress of a key rotation that 8a8bce09 wrote is read', async () => {
  const { session } = testSession(account({}));
  const Key = `moult/${session.config.environment}/consul/secrets.json`;
  const Body = readFileSync(released, 'utf8');
  await session.clients.s3.send(new PutObjectCommand({ Bucket: session.stateBucket, Key, Body }));
  expect(await readSecretsNote(recordsOf(session))).toEqual({
    edition: 1,
    stage: 'both-keys',
    writing: { to: 'new-key' },
  });
});
