import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { maxThroughput } from '../../definition/volume-limits.js';
import { folderWith } from '../../testing/definitions.js';
import { buildEnvironment } from './environment.js';
import { findTerraform } from './find-terraform.js';
import { providerVersion } from './provider-cache.js';
import { Terraform } from './terraform.js';
import { selectVerifiedProviders } from './verified-providers.js';

test('the pinned provider accepts the largest volume of a definition, and no higher throughput', async () => {
  const largest = { availability_zone: 'us-east-1a', type: 'gp3', size: 16_384, iops: 80_000 };
  const configuration = {
    terraform: { required_providers: { aws: { source: 'aws', version: providerVersion } } },
    resource: {
      aws_ebs_volume: {
        largest: { ...largest, throughput: maxThroughput },
        beyond: { ...largest, throughput: maxThroughput + 1 },
      },
    },
  };
  const folder = folderWith({ 'cdk.tf.json': JSON.stringify(configuration) });
  const { signal } = new AbortController();
  const settings = {
    ...findTerraform(process.env),
    folder,
    log: join(folder, 'log'),
    backend: [],
    onMessage: () => undefined,
    signals: { leave: signal, stop: signal },
  };
  await new Terraform(settings).init();
  const env = { ...buildEnvironment(settings), ...(await selectVerifiedProviders(folder, settings.env)) };
  const { stdout } = await execa(settings.binary, ['validate', '-json'], { cwd: folder, env, reject: false });
  const { diagnostics } = JSON.parse(stdout) as {
    readonly diagnostics: readonly { readonly severity: string }[];
  };
  expect(diagnostics.filter(({ severity }) => severity === 'error')).toMatchObject([
    { address: 'aws_ebs_volume.beyond', summary: expect.stringContaining('throughput') as string },
  ]);
});
