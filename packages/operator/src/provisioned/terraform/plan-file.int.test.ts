import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { unzipSync, zipSync } from 'fflate';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { differencesIn } from './differences.js';
import { buildEnvironment } from './environment.js';
import { findTerraform } from './find-terraform.js';
import { readDifferences } from './plan-file.js';
import { providerVersion } from './provider-cache.js';
import { type SavedPlan, Terraform } from './terraform.js';
import { selectVerifiedProviders } from './verified-providers.js';

const [plain, secret] = ['aws_launch_template.plain', 'aws_launch_template.secret'];

const provider = {
  region: 'us-east-1',
  access_key: 'unused',
  secret_key: 'unused',
  skip_credentials_validation: true,
  skip_requesting_account_id: true,
  skip_metadata_api_check: true,
};

const wanted = {
  plain: {
    name: 'plain',
    image_id: 'ami-2',
    user_data: btoa('new\n'),
    metadata_options: { http_put_response_hop_limit: 2 },
    tags: { team: 'données' },
  },
  secret: { name: 'secret', image_id: '${sensitive("ami-hidden")}' },
};

let folder: string;
let terraform: Terraform;
let shown: ReturnType<typeof differencesIn>;

// Terraform plans against a state file without a refresh, so no cloud is needed.
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'moult-plan-'));
  const configuration = {
    terraform: { required_providers: { aws: { source: 'aws', version: providerVersion } } },
    provider: { aws: provider },
    resource: { aws_launch_template: wanted },
  };
  const resources = Object.keys(wanted).map((name) => ({
    mode: 'managed',
    type: 'aws_launch_template',
    name,
    provider: 'provider["registry.terraform.io/hashicorp/aws"]',
    instances: [
      {
        attributes: {
          id: 'lt-1',
          name,
          image_id: 'ami-1',
          key_name: 'removed',
          user_data: btoa('old\n'),
          latest_version: 1,
        },
      },
    ],
  }));
  await writeFile(join(folder, 'cdk.tf.json'), JSON.stringify(configuration));
  await writeFile(join(folder, 'terraform.tfstate'), JSON.stringify({ version: 4, resources }));
  const { signal } = new AbortController();
  const settings = {
    ...findTerraform(process.env),
    folder,
    log: join(folder, 'log'),
    backend: [],
    onMessage: () => undefined,
    signals: { leave: signal, stop: signal },
  };
  terraform = new Terraform(settings);
  await terraform.init();
  const env = {
    ...buildEnvironment(settings),
    ...(await selectVerifiedProviders(folder, settings.env)),
    AWS_ENDPOINT_URL: 'http://127.0.0.1:9',
  };
  await execa(settings.binary, ['plan', '-refresh=false', '-out=tfplan'], { cwd: folder, env });
  shown = differencesIn(
    (await execa(settings.binary, ['show', '-json', 'tfplan'], { cwd: folder, env })).stdout,
  );
});

afterAll(() => rm(folder, { recursive: true }));

async function explain(address: string): Promise<{ differences: unknown; calls: number }> {
  const before = terraform.calls;
  const plan: SavedPlan = {
    file: 'tfplan',
    outputs: [],
    changes: [{ address, type: 'aws_launch_template', action: 'update' }],
  };
  const { changes } = await terraform.explained(plan);
  return { differences: changes[0]?.differences, calls: terraform.calls - before };
}

test('a launch template’s differences are those of terraform show, without starting it', async () => {
  expect(shown.get(plain)).toContainEqual({ attribute: 'image_id', before: 'ami-1', after: 'ami-2' });
  expect(await explain(plain)).toEqual({ differences: shown.get(plain), calls: 0 });
});

test('a sensitive value is left to Terraform, and stays hidden', async () => {
  const result = await explain(secret);
  expect(result).toEqual({ differences: shown.get(secret), calls: 1 });
  expect(JSON.stringify(result)).not.toContain('ami-hidden');
});

test.each([
  ['another version of the format', plain, '\x08\x03', '\x08\x04'],
  ['another type of resource', 'aws_other_resources.plain', 'aws_launch_template', 'aws_other_resources'],
])('%s is left to Terraform', async (_, address, from, to) => {
  const { tfplan = new Uint8Array() } = unzipSync(await readFile(join(folder, 'tfplan')));
  const edited = Buffer.from(tfplan).toString('latin1').replaceAll(from, to);
  await writeFile(join(folder, 'edited'), zipSync({ tfplan: Buffer.from(edited, 'latin1') }));
  expect(await readDifferences(join(folder, 'edited'), [address])).toBeNull();
});
