import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { synthesiseAccount } from './synthesise.js';

test('a stack that imports a resource is written without a terraform on the PATH', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'imports-'));
  vi.stubEnv('PATH', folder);
  onTestFinished(async () => {
    vi.unstubAllEnvs();
    await rm(folder, { recursive: true, force: true });
  });
  const stack = synthesiseAccount(
    { region: 'eu-central-1', stateBucket: 'moult-state', stateIn: 'bucket', adopt: ['bucket'] },
    folder,
  );
  expect(JSON.parse(await readFile(join(stack, 'cdk.tf.json'), 'utf8'))).toMatchObject({
    import: [{ id: 'moult-state', to: 'aws_s3_bucket.state' }],
  });
});
